package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.DatabaseLease;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.SqlDatabase;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.ChangeLog;
import io.capstan.backup.format.EncryptedLocation;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.NontransactionalRows;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.job.VerificationResult;
import io.capstan.backup.log.LatestMoment;
import io.capstan.backup.log.Moment;
import io.capstan.backup.schedule.ScheduledBackups;
import io.capstan.backup.store.BackupLocation;
import io.capstan.backup.store.ForwardingLocation;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.client.net.job.JobCall;
import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.StandingWork;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.catalog.BackupState;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.secret.SecretKeys;
import io.capstan.core.time.HybridTime;
import io.capstan.node.Protocols;
import io.capstan.serving.job.StoredJobs;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.program.MemoryLocation;
import io.capstan.sqlsim.sink.SimulatedJobs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An encrypted, continuous schedule, whose target allows neither overwrites nor deletions.
@Tag("slow")
class ScheduledBackupsTest extends SimulatedSqlCases {
    private static final Duration DAY = Duration.ofDays(1);

    private BackupSchedule schedule =
            new BackupSchedule("/backups", DAY, Duration.ZERO, DAY, true, DAY, true, 0, 0);
    private final List<Throwable> defects = new ArrayList<>();
    private final MemoryLocation stored = new MemoryLocation();
    private SecretKeys keys = SecretKeys.of(Bytes.utf8("a".repeat(32)));
    private final BackupLocation files = new EncryptedLocation(stored, () -> keys, false);
    private List<Grant> grants = List.of(Grant.EVERYTHING);
    private Predicate<String> refused = _ -> false;
    private SqlConnection sql;
    private SimulatedJobs jobs;

    @BeforeEach
    void schedule() {
        sql = connect(1);
        run(sql, "CREATE DATABASE shop");
        on(
                sql.process(),
                () -> {
                    sql.process().client().createTable("kv", Map.of("shards", "1"));
                    sql.process().client().table("kv").put(Bytes.utf8("k"), Bytes.utf8("v"));
                    return true;
                });
        jobs =
                new SimulatedJobs(
                        world.node(1),
                        sql.process(),
                        List.of((node, _) -> work(node)),
                        defects::add);
        call(JobCall.Action.CREATE);
        pass(12);
    }

    @AfterEach
    void requireNoDefect() {
        assertThat(defects).isEmpty();
    }

    private StandingWork work(JobNode node) {
        return new ScheduledBackups(
                new JobNode(
                        node.name(),
                        node.client(),
                        node.threads(),
                        _ -> new Permissions(grants),
                        () -> keys),
                (_, _) ->
                        new ForwardingLocation(stored) {
                            @Override
                            public void write(String name, byte[] content) {
                                if (refused.test(name))
                                    throw new BackupException("refuses %s", name);
                                if (exists(name))
                                    defects.add(new AssertionError("overwrites " + name));
                                super.write(name, content);
                            }

                            @Override
                            public void delete(String name) {
                                throw new BackupException("refuses deletions");
                            }
                        });
    }

    private void call(JobCall.Action action) {
        on(
                sql.process(),
                () -> {
                    jobs.call(
                            action,
                            BackupSchedule.KIND,
                            "main",
                            BackupSchedule.CODEC.encode(schedule));
                    return true;
                });
    }

    private StandingJob job() {
        return on(sql.process(), () -> new StoredJobs(sql.process().client()).all().getFirst());
    }

    private static Moment latestIn(BackupLocation target) {
        return new LatestMoment(target, new MemoryLocation(), TableSelection.ALL)
                .open(false, _ -> {});
    }

    private Moment restoreShown() {
        HybridTime shown = job().checkpoint().reached();
        assertThat(at(shown).missing()).isEmpty();
        Moment latest = latestIn(files);
        assertThat(latest.manifest().time()).isGreaterThanOrEqualTo(shown);
        return latest;
    }

    private void watch(int seconds) {
        for (int i = 0; i < seconds; i++) {
            pass(1);
            restoreShown();
        }
    }

    private void requireRecent() {
        assertThat(job().checkpoint().reached()).isGreaterThan(now().plusMillis(-6_000));
    }

    private RestoreJob restore(Moment moment, String database) {

        var options =
                new RestoreOptions(
                        Map.of("sql.capstan", "sql." + database),
                        Optional.empty(),
                        Optional.empty(),
                        true,
                        false,
                        Protocols.REGISTRY,
                        NontransactionalRows.defaultFor(moment),
                        moment.manifest().time());
        return on(
                sql.process(),
                () -> {
                    RestoreJob job =
                            RestoreJob.prepare(
                                    sql.process().client(),
                                    moment.files(),
                                    moment.manifest().tables(),
                                    options,
                                    new Progress(0, _ -> {}));
                    job.run();
                    return job;
                });
    }

    private List<Long> inCopy(String query) {
        return on(
                sql.process(),
                () ->
                        new SqlConnection(sql.process(), "copy", 0, false, _ -> {})
                                .execute(query)
                                .numbers());
    }

    private void createBaskets() {
        run(
                sql,
                "CREATE TABLE baskets (id serial PRIMARY KEY, n int) WITH (replication = multi_primary, shards = 1)",
                "CREATE INDEX ON baskets (n)",
                "INSERT INTO baskets (n) VALUES (1)");
    }

    /// The log does not follow such a table.
    private void createWholeRowBaskets() {
        run(
                sql,
                "CREATE TABLE baskets (id serial PRIMARY KEY, n int) WITH (replication = quorum, conditional = on, shards = 1)",
                "INSERT INTO baskets (n) VALUES (1)");
    }

    /// It has chosen its time, and goes on once the result is false.
    private AtomicBoolean startBackupThatHangsAt(String file) {
        var hangs = new AtomicBoolean(true);
        refused =
                name -> {
                    while (hangs.get() && name.endsWith(file) && !name.startsWith("extra-"))
                        sql.process().client().runtime().sleep(Duration.ofSeconds(1));
                    return false;
                };
        schedule = schedule.withRequest();
        call(JobCall.Action.ALTER);
        pass(10);
        return hangs;
    }

    private HybridTime now() {
        return on(sql.process(), () -> Snapshot.clusterTime(sql.process().client()));
    }

    private Moment at(HybridTime time) {
        return Moment.open(files, new MemoryLocation(), time, TableSelection.ALL, Optional.empty());
    }

    @Test
    void aFullBackupThatHangsSaysSo() {
        var hangs = new AtomicBoolean();
        refused =
                _ -> {
                    while (hangs.get())
                        sql.process().client().runtime().sleep(Duration.ofSeconds(1));
                    return false;
                };
        schedule =
                new BackupSchedule(
                        "/backups",
                        Duration.ofSeconds(20),
                        Duration.ZERO,
                        DAY,
                        false,
                        DAY,
                        true,
                        0,
                        0);
        call(JobCall.Action.ALTER);
        hangs.set(true);
        pass(50);
        assertThat(job().problem()).doesNotContain("stands still");
        pass(40);
        assertThat(job().problem()).startsWith("the full backup stands still");
        hangs.set(false);
        pass(5);
        assertThat(job().problem()).doesNotContain("stands still");
    }

    @Test
    void theLastMomentBeforeDropDatabaseHasTheDatabase() {
        HybridTime before = now();
        run(sql, "DROP DATABASE shop");
        pass(5);
        assertThat(at(before).manifest().gaps()).isEmpty();
        assertThat(at(before).manifest().table("sql.shop")).isPresent();
    }

    @Test
    void aMomentNamesTheRestoreForWhichTheLastBackupLacksADatabase() {
        Bytes mark = StoredCatalog.mark(StoredCatalog.Stage.OVERWRITING, 1);
        on(
                sql.process(),
                () -> {
                    new SqlConnection(sql.process(), "shop", 0, false, _ -> {})
                            .execute("CREATE TABLE t ()");
                    sql.process().client().table("sql.shop").put(StoredCatalog.RESTORE_MARK, mark);
                    return true;
                });
        schedule = schedule.withRequest();
        call(JobCall.Action.ALTER);
        pass(15);
        assertThat(restoreShown().manifest().table("sql.shop")).isPresent();
        assertThat(job().problem())
                .contains("no later moment can be restored yet: sql.shop is missing");
        assertThat(at(now().plusMillis(-5_000)).manifest().gaps())
                .extracting(Gap::text)
                .containsExactly("sql.shop is missing: it was in the middle of a restore");
    }

    @Test
    void aScheduleStopsWithItsOwnersRightsAndNamesTheWayOut() {
        grants = List.of();
        pass(14);
        assertThat(job().problem()).endsWith("capstan backup schedule take-over main");
    }

    @Test
    void aLogThatHasStoppedPreventsNoDrop() {
        keys = SecretKeys.NONE;
        HybridTime before = now();
        run(sql, "DROP DATABASE shop");
        assertThat(now()).isLessThan(before.plusMillis(12_000));
    }

    @Test
    void aRunnerThatLacksTheKeyOfTheLogBeginsAnew() {
        HybridTime before = now();
        call(JobCall.Action.PAUSE);
        pass(5);
        keys = SecretKeys.of(Bytes.utf8("b".repeat(32)));
        call(JobCall.Action.RESUME);
        pass(15);
        assertThat(at(Moment.latest(files).orElseThrow()).manifest().table("kv")).isPresent();
        assertThatThrownBy(() -> at(before)).hasMessageContaining("which the key file lacks");
    }

    @Test
    void aMomentLeavesDamagedRowsToTheVerificationAndNamesADamagedManifest() {
        Manifest backup = new Backups(files).find(Backups.LATEST).requireManifest();
        String rows = backup.table("kv").orElseThrow().files().getFirst().name();
        stored.delete(rows);
        stored.delete(backup.id() + "/manifest");
        Moment moment = at(Moment.latest(files).orElseThrow());
        assertThat(
                        VerificationResult.run(
                                        moment.files(),
                                        moment.manifest().tables(),
                                        new Progress(0, _ -> {}))
                                .damage())
                .containsExactly(rows + " is damaged: it is missing (table kv)");
        assertThat(moment.damage())
                .containsExactly(backup.id() + "/manifest is damaged: it is missing");
    }

    @Test
    void newStorageIsSavedAtOnceAndNoMomentWithoutItIsShown() {
        createBaskets();
        run(sql, "CREATE TABLE stock (id int PRIMARY KEY)", "INSERT INTO stock VALUES (7)");
        watch(10);
        run(
                sql,
                "ALTER TABLE stock SET (replication = multi_primary)",
                "TRUNCATE baskets",
                "INSERT INTO baskets (n) VALUES (2)");
        watch(15);
        requireRecent();
        restore(restoreShown(), "copy");
        assertThat(inCopy("SELECT n FROM baskets UNION ALL TABLE stock")).containsExactly(2L, 7L);
        assertThat(new Backups(files).list()).hasSize(1);
    }

    @Test
    void aMomentHasMergedRowsWithoutLaterWritesAlsoAfterAPause() {
        createBaskets();
        pass(6);
        call(JobCall.Action.PAUSE);
        run(sql, "INSERT INTO baskets (n) VALUES (2), (3)", "DELETE FROM baskets WHERE n = 1");
        pass(3);
        call(JobCall.Action.RESUME);
        pass(5);
        HybridTime beforeMistake = now();
        pass(1);
        run(sql, "UPDATE baskets SET n = 0");
        watch(6);
        restore(at(beforeMistake), "copy");
        assertThat(inCopy("SELECT n FROM baskets ORDER BY n")).containsExactly(2L, 3L);
        assertThat(stored.folders()).noneMatch(folder -> folder.startsWith("extra-"));
    }

    @Test
    void aMomentWithinAPauseWarnsOfMissingRows() {
        createBaskets();
        pass(40);
        HybridTime running = now();
        pass(5);
        call(JobCall.Action.PAUSE);
        pass(3);
        run(sql, "INSERT INTO baskets (n) VALUES (2)");
        pass(1);
        HybridTime paused = now();
        pass(1);
        run(sql, "UPDATE baskets SET n = 0");
        call(JobCall.Action.RESUME);
        pass(10);
        assertThat(at(running).manifest().gaps()).noneMatch(gap -> gap.text().contains("MISSING"));
        assertThat(at(paused).manifest().gaps()).anyMatch(gap -> gap.text().contains("MISSING"));
    }

    @Test
    void aWriteThatAnAbsentNodeKeptFromAFullBackupIsInLaterMoments() {
        createBaskets();
        SqlConnection absent = connect(3);
        pass(6);
        run(absent, "SELECT n FROM baskets");
        for (int other = 1; other <= 2; other++) {
            world.network().cut(3, other, FaultKind.PARTITION);
            world.network().cut(other, 3, FaultKind.PARTITION);
        }
        pass(5);
        run(absent, "UPDATE baskets SET n = 9");
        schedule = schedule.withRequest();
        call(JobCall.Action.ALTER);
        pass(60);
        requireRecent();
        assertThat(BackupState.of(job()).requests()).isOne();
        world.network().heal();
        watch(15);
        restore(restoreShown(), "copy");
        assertThat(inCopy("SELECT n FROM baskets")).containsExactly(9L);
    }

    @Test
    void aMomentWithinASlowBackupLacksTheMistakeThatTheBackupHasRead() {
        createBaskets();
        pass(8);
        AtomicBoolean hangs = startBackupThatHangsAt("/plan");
        HybridTime beforeMistake = now();
        pass(1);
        run(sql, "DELETE FROM baskets", "SELECT setval('baskets_id_seq', 900000)");
        hangs.set(false);
        watch(12);
        assertThat(BackupState.of(job()).requests()).isOne();
        assertThat(BackupState.of(job()).last()).isLessThan(beforeMistake);
        restore(at(beforeMistake), "copy");
        assertThat(inCopy("SELECT n FROM baskets")).containsExactly(1L);
        assertThat(inCopy("SELECT nextval('baskets_id_seq')").getFirst()).isLessThan(900_000);
    }

    /// A recovery can lose a catalog, whose ids are then given out again.
    @ParameterizedTest
    @ValueSource(strings = {"TRUNCATE baskets", "DROP TABLE baskets"})
    void aShownMomentOutlivesABackupThatLacksStorageWhichHasComeBack(String mistake) {
        createWholeRowBaskets();
        schedule = schedule.withRequest();
        call(JobCall.Action.ALTER);
        pass(12);
        CapstanClient client = sql.process().client();
        Table main = on(sql.process(), () -> client.table("sql.capstan"));
        StoredCatalog good = on(sql.process(), () -> new SqlDatabase(client, "sql.capstan").read());
        run(sql, mistake);
        AtomicBoolean hangs = startBackupThatHangsAt("/manifest");
        on(
                sql.process(),
                () ->
                        client.transact(tx -> {
                            good.rows(StoredCatalog.PREFIX)
                                    .forEach((key, value) -> tx.put(main, key, value));
                            return true;
                        }));
        HybridTime back = now();
        pass(8);
        HybridTime shown = job().checkpoint().reached();
        assertThat(shown).isGreaterThan(back);

        hangs.set(false);
        watch(8);

        assertThat(BackupState.of(job()).requests()).isEqualTo(2);
        assertThat(at(shown).missing()).isEmpty();
        restore(at(shown), "copy");
        assertThat(inCopy("SELECT n FROM baskets")).containsExactly(1L);
    }

    @Test
    void aMomentLacksMergedRowsThatChangedBeforeTheirScan() {
        call(JobCall.Action.PAUSE);
        pass(3);
        createBaskets();
        HybridTime unseen = now();
        pass(1);
        run(sql, "UPDATE baskets SET n = 2");
        call(JobCall.Action.RESUME);
        watch(12);
        requireRecent();
        assertThat(at(unseen).missing())
                .singleElement()
                .asString()
                .contains("baskets", "all its rows only from");
    }

    @Test
    void newStorageIsSavedAgainAfterItsLoad() {
        createWholeRowBaskets();
        pass(6);
        run(sql, "INSERT INTO baskets (n) VALUES (2)");
        pass(25);
        restore(restoreShown(), "copy");
        assertThat(inCopy("SELECT count(*) FROM baskets")).containsExactly(2L);
    }

    @Test
    void aTableThatCannotBeSavedHoldsBackTheShownMomentButNotOtherTables() {
        refused = name -> name.startsWith("extra-");
        createWholeRowBaskets();
        HybridTime created = now();
        watch(25);
        assertThat(job().problem()).contains("baskets is missing", "could not be saved");
        assertThat(
                        new LatestMoment(files, new MemoryLocation(), TableSelection.ALL)
                                .before(now())
                                .orElseThrow())
                .isLessThan(created);
        assertThat(
                        new LatestMoment(
                                        files,
                                        new MemoryLocation(),
                                        new TableSelection(List.of("kv")))
                                .open(false, _ -> {})
                                .manifest()
                                .time())
                .isGreaterThan(created);
    }

    @Test
    void aMomentInPlaceLeavesNewerRowsAndTheirSequence() {
        createBaskets();
        run(sql, "CREATE TABLE stock AS SELECT 1 id");
        pass(30);
        run(sql, "INSERT INTO baskets (n) VALUES (2)");
        pass(6);
        Moment moment = restoreShown();
        run(
                sql,
                "DROP TABLE stock",
                "SELECT setval('baskets_id_seq', 900000)",
                "INSERT INTO baskets (n) VALUES (3)");
        RestoreJob job = restore(moment, "capstan");
        assertThat(job.keptTables()).containsExactly("capstan/public/baskets");
        assertThat(job.changes().rows()).isOne();
        assertThat(run(sql, "SELECT n FROM baskets, stock ORDER BY n")).containsExactly(1L, 2L, 3L);
        assertThat(run(sql, "SELECT nextval('baskets_id_seq')").getFirst()).isGreaterThan(900_001);
    }

    @Test
    void aMomentInPlaceBringsBackNoRowThatWasDeletedBeforeIt() {
        createBaskets();
        pass(30);
        run(sql, "DELETE FROM baskets");
        pass(6);
        Moment moment = restoreShown();
        run(sql, "ALTER TABLE baskets SET (version_age = '1h')");
        assertThat(restore(moment, "capstan").keptTables()).hasSize(1);
        assertThat(run(sql, "SELECT n FROM baskets")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER TYPE state ADD VALUE 'paid'",
                "ALTER TABLE bills DROP n",
                "ALTER TABLE bills DROP CONSTRAINT positive"
            })
    void rowsDoNotStayUnderADefinitionThatMayNotFitThem(String change) {
        run(
                sql,
                "CREATE TYPE state AS ENUM ('open')",
                "CREATE DOMAIN states AS state[]",
                "CREATE TABLE bills (id int PRIMARY KEY CONSTRAINT positive CHECK (id > 0), s states, n int NOT NULL) WITH (replication = multi_primary, shards = 1)");
        pass(12);
        Moment moment = restoreShown();
        run(sql, change);
        assertThatThrownBy(() -> restore(moment, "capstan"))
                .hasStackTraceContaining("--nontransactional replace");
    }

    @Test
    void aMomentInPlaceBringsBackATruncatedTable() {
        createBaskets();
        pass(30);
        Moment moment = restoreShown();
        run(sql, "TRUNCATE baskets");
        assertThat(restore(moment, "capstan").changes().added()).isOne();
        pass(3);
        assertThat(run(sql, "SELECT n FROM baskets")).containsExactly(1L);
    }

    @Test
    void anAbandonedTemporaryDatabaseStopsNoBackupAndIsDropped() {
        run(sql, "CREATE DATABASE restoring_1", "CREATE DATABASE restoring_art");
        CapstanClient client = sql.process().client();
        on(
                sql.process(),
                () -> {
                    new DatabaseLease(client, "sql.restoring_1").close();
                    client.table("sql.restoring_1")
                            .put(
                                    StoredCatalog.RESTORE_MARK,
                                    StoredCatalog.mark(StoredCatalog.Stage.OVERWRITING, 1));
                    return true;
                });
        HybridTime abandoned = now();
        sql.process().keepRefreshing();
        schedule = schedule.withRequest();
        call(JobCall.Action.ALTER);
        watch(15);
        requireRecent();
        assertThat(BackupState.of(job()).last()).isGreaterThan(abandoned);
        assertThat(restoreShown().manifest().tables())
                .map(SavedTable::name)
                .contains("sql.restoring_art")
                .doesNotContain("sql.restoring_1");
        assertThat(tableNames()).contains("sql.restoring_1");
        pass(125);
        assertThat(tableNames()).contains("sql.restoring_art").doesNotContain("sql.restoring_1");
    }

    private List<String> tableNames() {
        return on(
                sql.process(),
                () -> {
                    return sql.process().client().tables().stream().map(TableEntry::name).toList();
                });
    }

    @Test
    void fullBackupsGoOnWithoutTheLog() {
        refused = name -> name.startsWith("log-");
        HybridTime stopped = now();
        schedule = schedule.withRequest();
        call(JobCall.Action.ALTER);
        watch(20);
        assertThat(new Backups(files).list()).hasSize(2);
        assertThat(job().checkpoint().reached()).isGreaterThan(stopped);
    }

    @Test
    void theKeptSizeIncludesTheLog() {
        long before =
                stored.folders().stream()
                        .filter(name -> name.startsWith("log-"))
                        .mapToLong(stored::sizeBytes)
                        .sum();
        pass(20);
        assertThat(BackupState.of(job()).bytes()).isGreaterThan(before);
    }

    /// A copy takes its time for each folder, and may miss any file that is written meanwhile.
    @Test
    void aCopyOfTheTargetRestoresAtLeastWhatWasShownWhenItBegan() {
        var random = new Random(1);
        createBaskets();
        for (int round = 0; round < 8; round++) {
            HybridTime shown = job().checkpoint().reached();
            List<String> earlier =
                    stored.folders().stream()
                            .flatMap(folder -> stored.files(folder).stream())
                            .toList();
            run(sql, "TRUNCATE baskets", "INSERT INTO baskets (n) VALUES (1)");
            if (round % 3 == 2) {
                schedule = schedule.withRequest();
                call(JobCall.Action.ALTER);
            }
            pass(random.nextInt(8));
            var copy = new MemoryLocation();
            for (String folder : stored.folders()) {
                pass(random.nextInt(3));
                for (String name : stored.files(folder))
                    if (earlier.contains(name) || random.nextInt(4) > 0)
                        copy.write(name, stored.read(name, 1 << 20).orElseThrow());
            }
            Moment moment = latestIn(new EncryptedLocation(copy, () -> keys, false));
            assertThat(moment.missing()).isEmpty();
            assertThat(moment.manifest().time()).isGreaterThanOrEqualTo(shown);
            assertThat(
                            VerificationResult.run(
                                            moment.files(),
                                            moment.manifest().tables(),
                                            new Progress(0, _ -> {}))
                                    .damage())
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lost segment", "damaged segment", "damaged rows"})
    void aBadFileHoldsBackTheShownMomentUntilANewBackup(String fault) {
        String file =
                fault.endsWith("rows")
                        ? new Backups(files)
                                .find(Backups.LATEST)
                                .requireManifest()
                                .files()
                                .getFirst()
                                .name()
                        : new ChangeLog(files).newest().orElseThrow();
        HybridTime before = now();
        stored.delete(file);
        if (fault.startsWith("damaged")) stored.write(file, new byte[99]);
        refused = name -> !name.startsWith("log-") && !name.contains("/damage-");
        pass(35);
        assertThat(job().checkpoint().reached()).isLessThan(before);
        call(JobCall.Action.PAUSE);
        pass(2);
        call(JobCall.Action.RESUME);
        for (int second = 0; second < 8; second++) {
            pass(1);
            assertThat(job().checkpoint().reached()).isLessThan(before);
        }

        refused = _ -> false;
        pass(40);
        requireRecent();
        restoreShown();
        assertThat(job().problem()).contains(file);
    }

    @Test
    void aBackupOfThePastNamesTheTablesThatDoNotGoBack() {
        createBaskets();
        pass(2);
        Optional<Instant> at = Optional.of(Instant.ofEpochMilli(now().millis() - 1_000));

        Manifest past =
                on(
                        sql.process(),
                        () ->
                                new BackupJob(
                                                sql.process().client(),
                                                new MemoryLocation(),
                                                new Progress(0, _ -> {}))
                                        .run(TableSelection.ALL, Optional.empty(), at));

        assertThat(past.gaps())
                .singleElement()
                .asString()
                .contains("capstan/public/baskets keeps no old versions");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/part-", "/ending-", "/manifest"})
    void runnersThatAreDisplacedDuringAWriteOverwriteNothing(String slowFile) {
        var stalls = new AtomicInteger();
        refused =
                name -> {
                    if (name.contains(slowFile) && stalls.getAndIncrement() < 2) {
                        jobs.displaceRunners();
                        sql.process().client().runtime().sleep(Duration.ofSeconds(30));
                    }
                    return false;
                };
        HybridTime requested = now();
        schedule = schedule.withRequest();
        call(JobCall.Action.ALTER);
        pass(75);

        assertThat(stalls).hasValueGreaterThan(1);
        assertThat(
                        new Backups(files)
                                .newestFirst()
                                .findFirst()
                                .orElseThrow()
                                .requireManifest()
                                .time())
                .isGreaterThan(requested);
        restoreShown();
    }
}
