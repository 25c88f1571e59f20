package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.node.Protocols;
import io.capstan.node.control.epoch.EpochRows;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// What primary-backup tables need from their nodes. Failovers are in `testing/scenarios`.
class PrimaryBackupTest {
    private final TestCluster world = TestCluster.atNewestVersion(3);
    private final TestClient client = world.client();

    @Test
    void everyShardHasAnEpochRowAndNoneOutlivesItsShard() {
        TableId table = create("partitioning=range");
        administer(new AdminOperation.SplitTable(table, Bytes.utf8("m")));
        assertThat(systemRows(Bytes.utf8("epoch/"))).hasSize(2);
        put(table, "z", "right");

        administer(new AdminOperation.MergeShards(table, shardOf(table).shard(), Bytes.utf8("m")));
        assertThat(systemRows(Bytes.utf8("epoch/")))
                .extracting(Row::key)
                .containsExactly(EpochRows.key(shardOf(table).shard()));
        assertThat(client.get(anyNode(), table, "z")).isEqualTo("right");

        administer(new AdminOperation.DropTable("t"));
        assertThat(systemRows(Bytes.utf8("epoch/"))).isEmpty();
    }

    @Test
    void anAsynchronousPrimaryThatStopsInOrderLosesNothing() {
        TableId table = create("ack=async");
        TestNode primary = primaryOf(table);
        world.partition(primary.name);
        assertThat(client.put(primary, table, "k", "unstable")).isInstanceOf(Outcome.Done.class);

        primary.host().drain();
        world.run(Duration.ofMillis(200));
        assertThat(primary.host().isDrained()).isFalse();
        world.partition();
        stop(primary);
        put(table, "other", "v");

        assertThat(client.get(primaryOf(table), table, "k", Consistency.EVENTUAL))
                .isEqualTo("unstable");
    }

    @Test
    void writesDoNotWaitForAPrimaryThatHasStoppedInOrder() {
        TableId table = create("ack=sync");
        stop(primaryOf(table));

        long stopped = world.wallMillis();
        put(table, "k", "v");

        assertThat(world.wallMillis() - stopped).isLessThan(500);
    }

    @Test
    void aStoppingPrimaryHandsOverOnlyOnceItsBackupIsInSync() {
        TableId table = create("replicas=2 min_in_sync=1");
        TestNode primary = primaryOf(table);
        TestNode backup = backupOf(table);
        world.kill(backup.name);
        put(table, "k", "missed");

        primary.host().drain();
        world.start(backup.name);
        world.run(Duration.ofSeconds(3));
        world.kill(primary.name);

        assertThat(client.get(backup, table, "k")).isEqualTo("missed");
    }

    @Test
    void aReplicaThatHasMissedWritesSaysWhomItsShardWaitsFor() {
        TableId table = create("replicas=2 min_in_sync=1");
        TestNode primary = primaryOf(table);
        TestNode backup = backupOf(table);
        world.kill(backup.name);
        put(table, "k", "missed");
        NodeId awaited = primary.id();
        world.kill(primary.name);
        world.start(backup.name);
        world.run(Duration.ofSeconds(10));

        NodeOutcome read = client.ask(backup, client.read(table, "k", Consistency.LINEARIZABLE));

        assertThat(((Refusal) read).message()).contains("in sync, on [" + awaited + "]");
    }

    @Test
    void aPrimaryThatWasRestoredFromAnOldCopyIsReplacedFromItsOnlyBackup() {
        TableId table = create("replicas=2");
        TestNode primary = primaryOf(table);
        TestNode backup = backupOf(table);
        TestNode copy = world.copy(primary.name, "copy");
        put(table, "k", "newer");
        world.run(Duration.ofSeconds(3));

        world.kill(primary.name);
        primary.restoreFrom(copy);
        world.start(primary.name);
        world.run(Duration.ofSeconds(10));

        assertThat(client.put(backup, table, "other", "v")).isInstanceOf(Outcome.Done.class);
        assertThat(client.get(primary, table, "k", Consistency.EVENTUAL)).isEqualTo("newer");
    }

    /// A transfer that fails costs the primary its lease for the rest of its epoch.
    @Test
    void aSessionReadsFromAPrimaryWithoutALease() {
        TableId table = create("ack=async");
        TestNode primary = primaryOf(table);
        ShardDescriptor shard = shardOf(table);
        TestNode target = backupOf(table);
        put(table, "k", "v");
        world.run(Duration.ofMillis(200));
        var transfer =
                new AdminOperation.TransferLeadership(shard.replicaOn(target.id()).orElseThrow());
        world.kill(target.name);
        client.administer(primary, shard.shard(), transfer);

        var elsewhere = new SessionToken(HybridTime.ofMillis(world.wallMillis()), new TreeMap<>());
        Request read = client.read(table, "k", Consistency.CAUSAL).withToken(elsewhere);

        assertThat(TestClient.rows(client.ask(primary, read))).hasSize(1);
        assertThat(primaryOf(table)).isSameAs(primary);
    }

    private TableId create(String options) {
        Map<String, String> pairs = new TreeMap<>();
        for (String pair : ("replication=primary_backup shards=1 " + options).split(" ", -1))
            pairs.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
        TableId table =
                client.createTable(anyNode(), "t", Protocols.REGISTRY.parse(pairs).orElseThrow());
        put(table, "first", "v");
        world.run(Duration.ofMillis(300));
        return table;
    }

    private TestNode anyNode() {
        return world.nodes().stream().filter(TestNode::isUp).findFirst().orElseThrow();
    }

    private void put(TableId table, String key, String value) {
        assertThat(client.put(anyNode(), table, key, value)).isInstanceOf(Outcome.Done.class);
    }

    private void administer(AdminOperation operation) {
        assertThat(client.administer(anyNode(), ShardId.NONE, operation))
                .isInstanceOf(Outcome.Done.class);
        world.run(Duration.ofSeconds(3));
    }

    private void stop(TestNode node) {
        node.host().drain();
        world.runUntil(node.name + " is drained", node.host()::isDrained);
        world.run(Duration.ofMillis(1));
        world.kill(node.name);
        world.run(Duration.ofMillis(100));
    }

    private List<Row> systemRows(Bytes prefix) {
        Query scan = new Query.Scan(prefix, prefix.prefixEnd(), 100, Bytes.EMPTY);
        Request request = client.request(TableId.SYSTEM, Consistency.LINEARIZABLE, _ -> scan);
        return TestClient.rows(client.ask(anyNode(), request));
    }

    /// The oldest one.
    private ShardDescriptor shardOf(TableId table) {
        return systemRows(CatalogKeys.SHARDS).stream()
                .map(row -> ShardDescriptorCodec.INSTANCE.decode(row.value()))
                .filter(shard -> shard.table().equals(table))
                .findFirst()
                .orElseThrow();
    }

    private TestNode primaryOf(TableId table) {
        return world.node(world.leaderOf(shardOf(table).shard()));
    }

    private TestNode backupOf(TableId table) {
        ShardDescriptor shard = shardOf(table);
        NodeId primary = primaryOf(table).id();
        return world.nodes().stream()
                .filter(node -> !node.id().equals(primary) && shard.holdsRowsOn(node.id()))
                .findFirst()
                .orElseThrow();
    }
}
