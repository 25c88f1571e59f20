package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobCodec;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Three nodes with the range table `t`, which has the rows a, h, p and x.
final class BoundsCluster {
    static final int RETAINED_ENTRIES = 64;

    final TestCluster world =
            TestCluster.atNewestVersion(3, TestCluster.optionsKeepingEntries(RETAINED_ENTRIES));
    final TestClient client = world.client();
    final TableId table;
    private final SortedMap<String, String> acknowledged = new TreeMap<>();

    BoundsCluster() {
        TablePolicy policy =
                new TablePolicy(
                        "raft",
                        3,
                        1,
                        Partitioning.RANGE,
                        Duration.ofMinutes(10),
                        Consistency.LINEARIZABLE,
                        Optional.empty());
        table = client.createTable(node(), "t", policy);
        writeAll("first");
    }

    /// Any node that is up.
    TestNode node() {
        return world.nodes().stream().filter(TestNode::isUp).findFirst().orElseThrow();
    }

    void startAll(List<String> names) {
        names.forEach(world::start);
        world.run(Duration.ofSeconds(3));
    }

    void put(String key, String value) {
        assertThat(client.put(node(), table, key, value)).isInstanceOf(Outcome.Done.class);
        acknowledged.put(key, value);
    }

    void writeAll(String value) {
        for (String key : List.of("a", "h", "p", "x")) put(key, value);
    }

    Request request(TableId of, Operation operation) {
        return client.request(of, Consistency.LINEARIZABLE, _ -> operation);
    }

    NodeOutcome ask(AdminOperation operation) {
        return client.administer(node(), ShardId.NONE, operation);
    }

    AdminOperation splitAt(String key) {
        return new AdminOperation.SplitTable(table, Bytes.utf8(key));
    }

    AdminOperation mergeFirstTwo() {
        ShardDescriptor left = shards().getFirst();
        return new AdminOperation.MergeShards(table, left.shard(), left.range().until());
    }

    Job start(AdminOperation operation) {
        return JobCodec.INSTANCE.decode(TestClient.rows(ask(operation)).getFirst().value());
    }

    Job latest(Job job) {
        return JobCodec.INSTANCE.decode(systemRows(JobKeys.job(job.id())).getFirst().value());
    }

    Job await(Job job) {
        for (int looks = 0; looks < 600 && !latest(job).hasEnded(); looks++)
            world.run(Duration.ofMillis(100));
        assertThat(latest(job).hasEnded()).as("%s%n%s", latest(job), world.describe()).isTrue();
        return latest(job);
    }

    void run(AdminOperation operation) {
        Job job = await(start(operation));
        assertThat(job.state()).as(job.detail()).isEqualTo(Job.State.DONE);
    }

    List<Row> systemRows(Bytes prefix) {
        Query scan = new Query.Scan(prefix, prefix.prefixEnd(), 1_000, Bytes.EMPTY);
        return TestClient.rows(client.ask(node(), request(TableId.SYSTEM, scan)));
    }

    /// The shards of the table in the system table, in the order of their keys.
    List<ShardDescriptor> shards() {
        return shardsOf(table);
    }

    List<ShardDescriptor> shardsOf(TableId id) {
        return systemRows(CatalogKeys.SHARDS).stream()
                .map(row -> ShardDescriptorCodec.INSTANCE.decode(row.value()))
                .filter(shard -> shard.table().equals(id))
                .sorted(Comparator.comparing(shard -> shard.range().from()))
                .toList();
    }

    List<String> ranges() {
        return shards().stream()
                .map(shard -> shard.range().from().utf8() + ".." + shard.range().until().utf8())
                .toList();
    }

    /// Every node comes to vote in exactly the catalog's shards, and has every acknowledged write.
    void assertWhole() {
        int shards = shards().size() + 1;
        for (TestNode node : world.nodes()) {
            world.runUntil(node.name + " has its replicas", () -> node.votesInShards(shards));
            assertThat(node.failures).isEmpty();
        }
        world.run(Duration.ofMillis(500));
        for (TestNode node : world.nodes())
            acknowledged.forEach((key, value) ->
                    assertThat(client.get(node, table, key, Consistency.EVENTUAL))
                            .as("%s at %s", key, node.name)
                            .isEqualTo(value));
        assertThat(systemRows(Bytes.utf8("reserved/"))).isEmpty();
    }
}
