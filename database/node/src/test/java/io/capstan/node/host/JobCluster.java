package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.ChangeSettings;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.Protocols;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// A simulated cluster of three founders and some further nodes, with one table and a client that
/// remembers its acknowledged writes.
final class JobCluster {
    static final ShardId SHARD = new ShardId(2);
    static final String RAFT = "replication=raft";
    static final String QUORUM = "replication=quorum conflict=lww";

    final TestCluster world;
    final TestClient client;
    private final List<String> acknowledged = new ArrayList<>();
    private final TableId table;
    private int writes;

    /// The table is on the founders, and has one shard unless the options say otherwise.
    JobCluster(int nodes, String options) {
        this(TestCluster.atNewestVersion(3), nodes, options);
    }

    JobCluster(TestCluster founders, int nodes, String options) {
        world = founders;
        client = world.client();
        table = client.createTable(node("n1"), "carts", policy(options));
        write(5);
        for (int i = 4; i <= nodes; i++) world.start("n" + i);
        world.run(Duration.ofSeconds(1));
    }

    static TablePolicy policy(String options) {
        return Protocols.REGISTRY.parse(pairs("shards=1 " + options)).orElseThrow();
    }

    private static SortedMap<String, String> pairs(String text) {
        SortedMap<String, String> pairs = new TreeMap<>();
        for (String pair : text.split(" ", -1))
            pairs.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
        return pairs;
    }

    TestNode node(String name) {
        return world.node(name);
    }

    NodeId id(String name) {
        return node(name).id();
    }

    private TestNode contact() {
        return world.nodes().stream().filter(TestNode::isUp).findFirst().orElseThrow();
    }

    NodeOutcome ask(AdminOperation operation) {
        return client.administer(contact(), ShardId.NONE, operation);
    }

    Job start(AdminOperation operation) {
        return JobCodec.INSTANCE.decode(TestClient.rows(ask(operation)).getFirst().value());
    }

    String refusal(AdminOperation operation) {
        NodeOutcome outcome = ask(operation);
        assertThat(outcome).isInstanceOf(Refusal.class);
        return ((Refusal) outcome).message();
    }

    Job control(Job job, ControlJob.Action action) {
        return start(new ControlJob(job.id(), action));
    }

    void set(String settings) {
        assertThat(ask(new ChangeSettings(pairs(settings)))).isInstanceOf(Outcome.Done.class);
    }

    /// The system table as it is now.
    Catalog catalog() {
        Query all = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, Query.MAX_ROWS, Bytes.EMPTY);
        NodeOutcome rows =
                client.ask(
                        contact(),
                        client.request(TableId.SYSTEM, Consistency.LINEARIZABLE, _ -> all));
        Catalog catalog = new Catalog();
        for (Row row : TestClient.rows(rows))
            catalog.update(row.key(), Optional.of(row.value()), 1);
        return catalog;
    }

    ShardDescriptor shard() {
        return catalog().shard(SHARD).orElseThrow();
    }

    /// The names of the nodes with any member of the shard.
    List<String> holders(ShardId shard) {
        Catalog catalog = catalog();
        return catalog.shard(shard).orElseThrow().members().stream()
                .map(member -> catalog.nameOf(member.node()))
                .sorted()
                .toList();
    }

    void await(String what, Predicate<Catalog> condition) {
        for (int tries = 0; !condition.test(catalog()); tries++) {
            assertThat(tries)
                    .as(() -> what + ": " + Jobs.all(catalog()) + catalog().shards())
                    .isLessThan(300);
            world.run(Duration.ofMillis(200));
        }
    }

    Job now(Job job) {
        return Jobs.byId(catalog(), job.id()).orElseThrow();
    }

    Job awaitEnd(Job job) {
        await("the job ends", catalog -> Jobs.byId(catalog, job.id()).orElseThrow().hasEnded());
        return now(job);
    }

    Job awaitJob(String kind, Predicate<Job> condition) {
        await(kind, catalog -> Jobs.ofKind(catalog, kind).stream().anyMatch(condition));
        return Jobs.ofKind(catalog(), kind).stream().filter(condition).findFirst().orElseThrow();
    }

    void write(int count) {
        for (int i = 0; i < count; i++) {
            String key = "k" + ++writes;
            if (client.put(contact(), table, key, key) instanceof Outcome.Done done
                    && done.result() instanceof Result.Written) acknowledged.add(key);
        }
    }

    /// Writes a row that only this node's replica acknowledges.
    void writeAtOne(String name) {
        String key = "k" + ++writes;
        Request put = client.putRequest(table, key, key).withReplicaCount(ReplicaCount.ONE);
        assertThat(client.ask(node(name), put)).isInstanceOf(Outcome.Done.class);
        acknowledged.add(key);
    }

    /// Reads every acknowledged write through this node, which asks its own replica if it has one.
    void assertNothingIsLost(String name) {
        world.run(Duration.ofSeconds(3));
        assertThat(acknowledged).isNotEmpty();
        for (String key : acknowledged)
            assertThat(client.get(node(name), table, key, Consistency.EVENTUAL)).isEqualTo(key);
    }
}
