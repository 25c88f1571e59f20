package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.cluster.CurrentRows;
import io.capstan.backup.cluster.SavedSettings;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.cluster.TableWriter;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.row.RowCursor;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.ClusterPlacements;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.request.AdminOperation;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.node.Protocols;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.MemoryLocation;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a backup keeps beside the values of rows.
class RestoredTablesTest extends SimulatedSqlCases {
    private static final Bytes KEY = Bytes.utf8("12345678k");
    private static final Bytes OTHER = Bytes.utf8("other");

    private final MemoryLocation files = new MemoryLocation();
    private final Progress progress = new Progress(0, _ -> {});
    private SqlProcess process;

    @BeforeEach
    void startClient() {
        process = startProcess(1);
    }

    private void with(Consumer<CapstanClient> work) {
        on(
                process,
                () -> {
                    work.accept(process.client());
                    return true;
                });
    }

    private static Table create(CapstanClient client, String name, String options) {
        Map<String, String> pairs = new TreeMap<>();
        for (String pair : ("shards=1 " + options).split(" ", -1))
            pairs.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
        client.createTable(name, Protocols.REGISTRY.parse(pairs).orElseThrow());
        return client.table(name);
    }

    private Manifest backUp(CapstanClient client) {
        return new BackupJob(client, files, progress)
                .run(TableSelection.ALL, Optional.empty(), Optional.empty());
    }

    private void restore(CapstanClient client, Manifest backup) {
        var options =
                new RestoreOptions(
                        Map.of(),
                        Optional.empty(),
                        Optional.empty(),
                        true,
                        false,
                        Protocols.REGISTRY);
        RestoreJob.prepare(client, files, backup.tables(), options, progress).run();
    }

    @Test
    @Tag("slow")
    void aLargeOrderedTableIsSplitBeforeItsRowsCome() {
        with(client -> {
            Table table = create(client, "t", "partitioning=range");
            for (int i = 0; i < 100; i++) table.put(Bytes.ofLong(i), Bytes.wrap(new byte[2_000]));
            Manifest backup = backUp(client);
            client.dropTable("t");
            new ClusterJobs(client).set(Map.of("splitting", "on", "split.size", "40KiB"));

            restore(client, backup);

            assertThat(ClusterJobs.all(client.catalog(ReadOptions.DEFAULT)))
                    .hasSize(9)
                    .noneMatch(job -> job.automatic());
            for (int i = 0; i < 100; i++)
                assertThat(client.table("t").get(Bytes.ofLong(i))).isPresent();
        });
    }

    @Test
    void aRowThatIsOlderThanItsTablesTtlNeverExpires() {
        with(client -> {
            create(client, "t", "replication=quorum conflict=lww").put(KEY, KEY);
            client.alterTable("t", Map.of("ttl", "8s"));
            client.runtime().sleep(Duration.ofSeconds(9));
            client.table("t").put(OTHER, OTHER);
            Manifest backup = backUp(client);
            client.dropTable("t");
            restore(client, backup);
            assertThat(client.table("t").get(OTHER)).isPresent();
            client.runtime().sleep(Duration.ofSeconds(9));
            assertThat(client.table("t").get(OTHER)).isEmpty();
            assertThat(client.table("t").get(KEY)).isPresent();
        });
    }

    @Test
    @Tag("slow")
    void aDatabaseKeepsItsLocaleExtensionsAndRowVersions() {
        SqlConnection outside = connect(2);
        run(outside, "create database shop locale 'en_US.UTF-8'");
        SqlConnection shop = inShop();
        run(
                shop,
                "create extension hstore",
                "create extension ltree",
                "create table t (path ltree primary key, word text unique, tags hstore, body xml)",
                "create index on t using gin (tags)",
                "insert into t values ('x.y', 'B', 'k=>1', '<b/>'), ('x.z', 'a', 'k=>NULL', '<a/>')");
        String query =
                "select hashtext(t::text || xmin) from t where tags ? 'k' and word >= 'a' order by word";
        var before = run(shop, query);
        Manifest backup = on(process, () -> backUp(process.client()));
        run(outside, "drop database shop");
        with(client -> restore(client, backup));
        assertThat(run(inShop(), query)).hasSize(2).isEqualTo(before);
    }

    @Test
    @Tag("slow")
    void aDatabaseKeepsItsVectorsAndTheirDimensions() {
        SqlConnection outside = connect(2);
        run(outside, "create database shop");
        run(
                inShop(),
                "create extension vector",
                "create table t (e vector(2) primary key, h halfvec[], s sparsevec unique)",
                "insert into t values ('[1,2]', '{[0.1]}', '{9:1}/9'), ('[3,4]', null, '{}/1')");
        String query = "select hashtext(t::text) from t order by e <-> '[3,3]' limit 2";
        var before = run(inShop(), query);
        Manifest backup = on(process, () -> backUp(process.client()));
        run(outside, "drop database shop");
        with(client -> restore(client, backup));
        assertThat(run(inShop(), query)).hasSize(2).isEqualTo(before);
        assertThatThrownBy(() -> run(inShop(), "insert into t values ('[1]')"))
                .hasMessage("expected 2 dimensions, not 1");
    }

    private SqlConnection inShop() {
        return on(process, () -> new SqlConnection(process, "shop", 0, false, _ -> {}));
    }

    @Test
    void aRestoreOfCellsWaitsForSlowNodes() {
        run(
                connect(2),
                "create table t (id int primary key) with (replication = quorum, shards = 1)",
                "insert into t values (1)");
        with(client -> {
            Table table =
                    client.table(
                            client.tables().stream()
                                    .filter(each -> each.name().contains("table_"))
                                    .findFirst()
                                    .orElseThrow()
                                    .name());
            var writer = new TableWriter(client, table, Optional.empty());
            RowCursor.empty().compareWith(new CurrentRows(client, table).read(), writer::replace);
            for (int place = 1; place <= 3; place++) world.node(place).pause(0, 15 * SECOND_NANOS);
            client.runtime().sleep(Duration.ofSeconds(1));
            assertThatCode(writer::flush).doesNotThrowAnyException();
        });
    }

    @Test
    void everyRestoreOfAGatewayBeginsALaterEpoch() {
        with(client -> {
            Table table = create(client, "dynamodb.t", "partitioning=prefix");
            table.put(KEY, KEY);
            restore(client, backUp(client));
            Bytes first = table.get(HistoryEpoch.key(KEY)).orElseThrow().value();
            Manifest second = backUp(client);
            restore(client, second);
            assertThat(second.rows()).isOne();
            assertThat(table.get(HistoryEpoch.key(KEY)).orElseThrow().value()).isGreaterThan(first);
        });
    }

    @Test
    void aDurableDatabaseOfRedisIsNotRestoredIntoMemory() {
        with(client -> {
            create(client, "redis.0", "partitioning=prefix").put(KEY, KEY);
            Manifest backup = backUp(client);
            client.dropTable("redis.0");
            create(client, "redis.0", "partitioning=prefix durability=memory max_bytes=1MiB");
            assertThatCode(() -> restore(client, backup)).hasMessageContaining("durability");
        });
    }

    @Test
    void declaredReplicasOutliveACopyAndARestore() {
        with(client -> {
            var placements = new ClusterPlacements(client);
            placements.create(
                    new AdminOperation.CreateTable("t", TablePolicy.DEFAULT),
                    placements.withDeclared(new TreeMap<>(), DeclaredReplicas.of(5)));
            client.alterTable("t", Map.of("replication", "paxos"));
            Manifest backup = new Backups(files).find(backUp(client).id()).requireManifest();
            client.dropTable("t");
            restore(client, backup);
            assertThat(
                            ClusterPlacements.declared(
                                    client.catalog(ReadOptions.DEFAULT), client.table("t").id()))
                    .contains(DeclaredReplicas.of(5));
        });
    }

    @Test
    void aBackupWithANodeDownSaysWhatItMayLack() {
        with(client -> {
            create(client, "a", "replication=raft").put(KEY, KEY);
            create(client, "b", "replication=quorum conflict=lww read_quorum=one write_quorum=one")
                    .put(KEY, KEY);
            create(client, "c", "replication=quorum conflict=lww shards=4").put(KEY, KEY);
            create(client, "d", "replication=multi_primary conflict=lww").put(KEY, KEY);
            create(client, "e", "replicas=1");
            var only = client.shards().getLast();
            if (!only.holdsRowsOn(world.node(3).id()))
                new ClusterJobs(client)
                        .start(
                                new AdminOperation.MoveReplica(
                                        only.shard(),
                                        only.members().getFirst().node(),
                                        world.node(3).id()));
            for (int i = 0; i < 20; i++) client.table("c").put(Bytes.ofLong(i), KEY);
        });
        pass(5);
        world.node(3).crash(FaultKind.CRASH, 0, 1_000 * SECOND_NANOS);
        pass(10);
        with(this::backUp);
        Manifest backup = new Backups(files).find(Backups.LATEST).requireManifest();
        assertThat(backup.rows()).isEqualTo(24);
        assertThat(backup.gaps()).filteredOn(Gap::isLeftOut).map(Gap::table).containsExactly("e");
        assertThat(backup.gaps())
                .map(Gap::text)
                .endsWith(
                        "b was read from 2 of 3 replicas, and may lack writes that only n3 held",
                        "c was read from 2 of 3 replicas, and may lack writes that only n3 held; it has all that reached its write_quorum",
                        "d was read from 2 of 3 replicas, and may lack writes that only n3 held");
    }

    @Test
    void settingsAndLimitsReturnUnlessOthersWereChosenSince() {
        with(client -> {
            var jobs = new ClusterJobs(client);
            create(client, "t", "replication=raft");
            jobs.set(Map.of("split.size", "1GiB", "split.load", "7"));
            jobs.set(new RateLimit("t", "", 500));
            Map<String, String> saved =
                    new Backups(files).find(backUp(client).id()).requireManifest().settings();
            jobs.set(Map.of("split.size", "256MiB", "split.load", "8"));
            jobs.set(new RateLimit("t", "", 0));
            new SavedSettings(saved).restore(client, false, _ -> {});
            assertThat(backUp(client).settings())
                    .containsAllEntriesOf(
                            Map.of("split.size", "1GiB", "split.load", "8", "limit/t/", "500"));
            new SavedSettings(saved).restore(client, true, _ -> {});
            assertThat(backUp(client).settings()).isEqualTo(saved);
        });
    }

    @Test
    void aBackupSaysThatASessionFloorMayHideWrites() {
        with(client -> {
            create(client, "a", "replication=primary_backup ack=async");
            create(
                    client,
                    "b",
                    "replication=primary_backup ack=async consistency=read_your_writes consistency_floor=read_your_writes");
            assertThat(backUp(client).gaps()).map(Gap::table).containsExactly("b");
        });
    }

    @Test
    void aTimeBeforeACopyIsSaidToBeGone() {
        with(client -> {
            Table table = create(client, "t", "replication=raft");
            table.put(KEY, KEY);
            var before =
                    Optional.of(
                            Instant.ofEpochMilli(table.get(KEY).orElseThrow().version().millis()));
            client.alterTable("t", Map.of("replication", "paxos"));
            assertThatThrownBy(() ->
                            new BackupJob(client, files, progress)
                                    .run(TableSelection.ALL, Optional.empty(), before))
                    .hasMessageContaining("the history of table t before");
        });
    }
}
