package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.cluster.SavedUsers;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.ChangeLog;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.PartWriter;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.job.SharedBackup;
import io.capstan.backup.log.LatestMoment;
import io.capstan.backup.log.LogRecorder;
import io.capstan.backup.log.Moment;
import io.capstan.backup.row.SavedRow;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.access.RoleChange;
import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.program.MemoryLocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each moment of the change log is right, or names what it lacks.
@Tag("slow")
class ChangeLogTest extends SimulatedSqlCases {
    private static final Bytes KEY = Bytes.utf8("k");

    private final MemoryLocation files = new MemoryLocation();
    private final ChangeLog log = new ChangeLog(files);
    private final Progress progress = new Progress(0, _ -> {});
    private SqlConnection sql;
    private CapstanClient client;
    private LogRecorder recorder;

    @BeforeEach
    void begin() {
        sql = connect(1);
        client = sql.process().client();
        recorder =
                on(
                        sql.process(),
                        () -> {
                            create("kv", "shards", "2").put(KEY, Bytes.utf8("first"));
                            return new LogRecorder(client, log, 1, Optional.empty());
                        });
        with(this::backUp);
    }

    private void with(Runnable work) {
        on(
                sql.process(),
                () -> {
                    work.run();
                    return true;
                });
    }

    private Table create(String name, String... options) {
        Map<String, String> pairs = new TreeMap<>(Map.of("shards", "1"));
        for (int i = 0; i < options.length; i += 2) pairs.put(options[i], options[i + 1]);
        client.createTable(name, pairs);
        return client.table(name);
    }

    private void backUp() {
        new BackupJob(client, files, progress)
                .run(
                        new SharedBackup(
                                new PartWriter(client, files, progress, world.node(1).id()),
                                _ -> {}));
    }

    /// A time between what came before and what follows, by all clocks.
    private HybridTime mark() {
        client.runtime().sleep(Duration.ofMillis(600));
        HybridTime time = Snapshot.clusterTime(client);
        client.runtime().sleep(Duration.ofMillis(600));
        return time;
    }

    private HybridTime recorded() {
        HybridTime time = mark();
        while (time.isAfter(recorder.recordSegment().complete())) {
            requireLatestComplete();
            if (recorder.unsaved().remainAfter(time)) break;
        }
        return time;
    }

    private void requireLatestComplete() {
        Moment.latest(files).ifPresent(time -> assertThat(missing(time)).isEmpty());
    }

    private Moment at(HybridTime time, String... tables) {
        return Moment.open(
                files,
                new MemoryLocation(),
                time,
                new TableSelection(List.of(tables)),
                Optional.empty());
    }

    private List<String> missing(HybridTime time) {
        return at(time).manifest().gaps().stream().filter(Gap::isLeftOut).map(Gap::text).toList();
    }

    private void put(String table, String value) {
        client.table(table).put(KEY, Bytes.utf8(value));
    }

    private String value(String table, HybridTime time) {
        Moment moment = at(time, table);
        SavedRow row = moment.manifest().table(table).orElseThrow().read(moment.files()).next();
        return row == null ? "none" : row.values().getFirst().bytes().utf8();
    }

    private List<Long> afterRestore(HybridTime time, String query) {
        Moment moment = at(time, "sql.capstan");
        assertThat(moment.manifest().gaps()).isEmpty();
        restore(moment);
        return sql.execute(query).numbers();
    }

    private void restore(Moment moment) {
        RestoreJob.prepare(
                        client,
                        moment.files(),
                        moment.manifest().tables(),
                        new RestoreOptions(Map.of(), Optional.empty(), Optional.empty(), true),
                        progress)
                .run();
    }

    @Test
    void noMomentLacksTheDraftOfADatabase() {
        with(() -> {
            String draft = KeyspaceNames.ofDatabase(KeyspaceNames.draft(Long.MAX_VALUE / 10, 1));
            create(draft);
            recorded();
            HybridTime beforeDrop = mark();
            client.dropTable(draft);
            recorded();
            assertThat(missing(beforeDrop)).isEmpty();
        });
    }

    @Test
    void sqlGoesBackOverLoadsTruncatesClearedRangesAndRestores() {
        with(() -> {
            sql.execute("CREATE TABLE t (id serial PRIMARY KEY, n int)");
            sql.execute("INSERT INTO t (n) SELECT generate_series(1, 1100)");
            sql.execute(
                    "CREATE TABLE loaded WITH (partitioning = 'hash', shards = 2) AS SELECT * FROM t WHERE n <= 50");
            HybridTime full = recorded();
            sql.execute("TRUNCATE t");
            sql.execute("DROP TABLE loaded");
            HybridTime truncated = mark();
            sql.execute("VACUUM");
            assertThat(at(recorded()).manifest().rows()).isLessThan(50);
            assertThat(afterRestore(full, "SELECT count(*) FROM t JOIN loaded USING (id)"))
                    .containsExactly(50L);
            sql.execute("INSERT INTO t (n) VALUES (0)");
            HybridTime restored = recorded();
            assertThat(afterRestore(truncated, "SELECT count(*) FROM t")).containsExactly(0L);
            assertThat(afterRestore(restored, "SELECT count(*) FROM t")).containsExactly(1101L);
        });
    }

    @Test
    void aMomentHasTheNamesOfItsTime() {
        with(() -> {
            sql.execute("CREATE DATABASE old");
            recorded();
            HybridTime before = mark();
            sql.execute("ALTER DATABASE old RENAME TO renamed");
            create("late");
            HybridTime after = recorded();
            assertThat(at(before).manifest().tables())
                    .extracting(SavedTable::name)
                    .containsExactly("kv", "sql.capstan", "sql.old");
            assertThat(at(after).manifest().tables())
                    .extracting(SavedTable::name)
                    .containsExactly("kv", "late", "sql.capstan", "sql.renamed");
        });
    }

    @Test
    void aNameThatTheLogNeverSawIsReported() {
        with(() -> {
            sql.execute("CREATE DATABASE brief");
            put("sql.brief", "a row");
            HybridTime between = mark();
            sql.execute("ALTER DATABASE brief RENAME TO renamed");
            HybridTime after = recorded();

            assertThat(at(between).manifest().gaps())
                    .singleElement()
                    .matches(gap -> gap.text().contains("was named sql.renamed just after"));
            assertThat(at(after).manifest().gaps()).isEmpty();
        });
    }

    @Test
    void changesThatADropOrACopyHasTakenAreNamed() {
        with(() -> {
            create("other");
            HybridTime safe = recorded();
            put("kv", "second");
            HybridTime unsaved = mark();
            client.dropTable("other");
            client.alterTable("kv", Map.of("replication", "paxos"));
            HybridTime copied = mark();
            recorded();
            assertThat(value("kv", safe)).isEqualTo("first");
            assertThat(missing(unsaved))
                    .hasSize(2)
                    .allMatch(text -> text.contains("its log ends at"));
            assertThat(missing(copied)).anyMatch(text -> text.contains("begins anew"));
            assertThat(value("kv", recorded())).isEqualTo("second");
        });
    }

    @Test
    void aTableWithoutALeaderDelaysNoOtherAndLosesNothing() {
        with(() -> {
            TableId id = create("single", "replicas", "1", "shards", "3").id();
            assertThat(client.shards())
                    .anyMatch(shard ->
                            shard.table().equals(id) && shard.holdsRowsOn(world.node(3).id()));
            recorded();
            put("single", "kept");
            world.node(3).switchOff();
            put("kv", "second");
            HybridTime time = mark();
            for (int i = 0; i < 4; i++)
                assertThat(recorder.recordSegment().complete()).isLessThan(time);
            assertThat(value("kv", time)).isEqualTo("second");
            assertThat(missing(time)).singleElement().asString().startsWith("single is missing");
            world.node(3).switchOn();
            recorded();
            assertThat(value("single", time)).isEqualTo("kept");
        });
    }

    @Test
    void aFormerRunnerDoesNoHarmAndEveryMissingFileIsNamed() {
        with(() -> {
            recorded();
            String first = log.newest().orElseThrow();
            LogRecorder former = recorder;
            recorder = new LogRecorder(client, log, 2, Optional.of(log.read(first)));
            put("kv", "second");
            HybridTime second = mark();
            former.recordSegment();
            client.table("kv").delete(KEY);
            HybridTime deleted = recorded();
            assertThat(List.of(value("kv", second), value("kv", deleted)))
                    .containsExactly("second", "none");
            files.delete(first);
            assertThatThrownBy(() -> at(deleted)).hasMessage(first + " is damaged: it is missing");
            List<String> warnings = new ArrayList<>();
            Moment latest =
                    new LatestMoment(files, new MemoryLocation(), TableSelection.ALL)
                            .open(false, warnings::add);
            assertThat(latest.manifest().time()).isLessThan(second);
            assertThat(warnings)
                    .singleElement()
                    .asString()
                    .contains(first + " is damaged: it is missing");
        });
    }

    @Test
    void aMomentDuringABackupHasSequencesBeyondItsLaterRows() {
        with(() -> {
            sql.execute(
                    "CREATE TABLE carts (id serial PRIMARY KEY) WITH (replication = 'quorum', conditional = on)");
            recorded();
            List<HybridTime> during = new ArrayList<>();
            new BackupJob(client, files, progress)
                    .run(
                            new SharedBackup(
                                    new PartWriter(client, files, progress, world.node(1).id()),
                                    _ -> {
                                        if (!during.isEmpty()) return;
                                        during.add(mark());
                                        sql.execute(
                                                "INSERT INTO carts VALUES (setval('carts_id_seq', 500000))");
                                    }));
            recorded();
            Moment moment = at(during.getFirst(), "sql.capstan");
            assertThat(moment.manifest().gaps())
                    .singleElement()
                    .asString()
                    .contains("LATER writes");
            sql.execute("DROP TABLE carts");
            restore(moment);
            assertThat(
                            sql.execute("SELECT id FROM carts WHERE id < nextval('carts_id_seq')")
                                    .numbers())
                    .containsExactly(500000L);
        });
    }

    @Test
    void aTableWithoutTransactionsIsAsInTheBackupOrMissing() {
        with(() -> {
            sql.execute(
                    "CREATE TABLE carts (id int PRIMARY KEY) WITH (replication = 'quorum', conditional = on)");
            Table quorum =
                    create("quorum", "replication", "quorum", "conflict", "lww", "shards", "3");
            for (int i = 0; i < 20; i++) quorum.put(Bytes.ofLong(i), KEY);
            assertThat(missing(recorded())).hasSize(2);
            backUp();
            quorum.put(KEY, KEY);
            Manifest moment = at(recorded(), "quorum").manifest();
            assertThat(moment.rows()).isEqualTo(20);
            assertThat(moment.gaps()).singleElement().asString().contains("is as in the backup of");
            sql.execute("TRUNCATE carts");
            assertThat(missing(recorded()))
                    .singleElement()
                    .asString()
                    .startsWith("capstan/public/carts is missing");
        });
    }

    @Test
    void usersAndSettingsFollowTheLog() {
        with(() -> {
            HybridTime before = recorded();
            client.changeRoles(List.of(new RoleChange.Create("ann", true)));
            new ClusterJobs(client).set(Map.of("split.load", "4321"));
            recorded();
            Moment after = at(recorded(), "system");
            assertThat(
                            SavedUsers.read(
                                            after.manifest()
                                                    .tables()
                                                    .getFirst()
                                                    .read(after.files()))
                                    .roles()
                                    .find("ann"))
                    .isPresent();
            assertThat(after.manifest().settings()).containsEntry("split.load", "4321");
            assertThat(at(before).manifest().settings()).doesNotContainKey("split.load");
        });
    }

    @Test
    void aTableThatTheLogNeverSawIsReported() {
        with(() -> {
            recorded();
            create("brief").put(KEY, KEY);
            HybridTime time = mark();
            client.dropTable("brief");
            recorded();
            assertThat(missing(time))
                    .singleElement()
                    .asString()
                    .contains("created and dropped again");
            assertThat(at(time, "kv").manifest().gaps()).isEmpty();
            assertThat(missing(recorded())).isEmpty();
        });
    }

    @Test
    void aCopyThatTheLogNeverSawIsNotTakenForItsSource() {
        with(() -> {
            create("twice", "replication", "quorum", "conflict", "lww");
            backUp();
            recorded();
            client.alterTable("twice", Map.of("replication", "raft"));
            HybridTime time = mark();
            client.alterTable("twice", Map.of("replication", "paxos"));
            recorded();
            assertThat(at(time, "twice").manifest().hasAllTables()).isFalse();
            assertThat(missing(recorded())).isEmpty();
        });
    }

    @Test
    void aCopyThatIsAlteredAtOnceIsNotTakenForItsSource() {
        with(() -> {
            create("moved", "replication", "quorum", "conflict", "lww");
            backUp();
            recorded();
            client.alterTable("moved", Map.of("replication", "raft"));
            put("moved", "only in the copy");
            HybridTime time = mark();
            client.alterTable("moved", Map.of("version_age", "1h"));
            recorded();
            HybridTime later = recorded();
            assertThat(at(time, "moved").manifest().hasAllTables()).isFalse();
            assertThat(value("moved", later)).isEqualTo("only in the copy");
        });
    }
}
