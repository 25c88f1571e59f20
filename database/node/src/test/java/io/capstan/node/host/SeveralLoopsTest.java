package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.kernel.port.Loops;
import io.capstan.kernel.program.Partitions;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import io.capstan.node.harness.TestPrograms;
import io.capstan.node.harness.WatchedLoops;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class SeveralLoopsTest {
    private static final List<String> KEYS = IntStream.range(0, 24).mapToObj(i -> "k" + i).toList();

    private final TestCluster cluster = TestCluster.atNewestVersion(4);
    private final TestClient client = cluster.client();
    private final TestNode node = cluster.node("n1");
    private final WatchedLoops loops = new WatchedLoops();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replication=raft",
                "replication=paxos",
                "replication=primary_backup",
                "replication=pbft",
                "replication=quorum conflict=lww",
                "replication=multi_primary conflict=lww",
                "durability=memory max_bytes=8MiB"
            })
    void twoStripesChangeNoCommonObject(String options) {
        restartWith(loops);
        TableId table = create(options + " shards=5");

        loops.isWatching = true;
        askForAllKeys(key -> client.putRequest(table, key, "v"));
        askForAllKeys(key -> client.read(table, key, Consistency.EVENTUAL));

        assertNothingWasShared();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transactionsInTwoStripesChangeNoCommonObject(boolean byVotes) {
        TableId table = watchedTable("shards=3");
        Map<String, Attempt> attempts = new TreeMap<>();
        for (String key : KEYS)
            attempts.put(
                    key,
                    Attempt.first(new TransactionId(cluster.wallMillis(), attempts.size() + 1)));
        Function<String, Attempt> attemptOf = key -> Objects.requireNonNull(attempts.get(key));
        CommitShortcuts shortcuts = byVotes ? CommitShortcuts.VOTES : CommitShortcuts.NONE;

        askForAllKeys(key -> request(table, lock(attemptOf.apply(key), key)));
        List<NodeOutcome> commits =
                askForAllKeys(key ->
                        request(table, commit(attemptOf.apply(key), table, key).with(shortcuts)));
        askForAllKeys(key -> client.read(table, key, Consistency.LINEARIZABLE));

        assertThat(commits)
                .map(done -> ((Outcome.Done) done).result())
                .hasOnlyElementsOfType(TransactionResult.Committed.class);
        assertNothingWasShared();
    }

    @Test
    void programsInTwoStripesChangeNoCommonObject() {
        TableId table = watchedTable("partitioning=prefix shards=3");

        askForAllKeys(key ->
                client.request(
                        table,
                        Consistency.LINEARIZABLE,
                        tag -> new Command.Program(tag, call(TestPrograms.APPEND, key))));
        List<NodeOutcome> reads =
                askForAllKeys(
                        key -> request(table, new Query.Program(call(TestPrograms.GET, key))));

        assertThat(reads)
                .map(done ->
                        ((Result.ProgramOutput) ((Outcome.Done) done).result()).output().utf8())
                .containsOnly("+");
        assertThat(reads.stream().map(done -> ((Outcome.Done) done).shard()).distinct()).hasSize(3);
        assertNothingWasShared();
    }

    /// The watched node leads all its shards, since only leaders hold locks and answer queries.
    private TableId watchedTable(String options) {
        restartWith(loops);
        TableId table = create(options + " replicas=4");
        for (var replica : node.host().status().replicas())
            client.administer(
                    node,
                    replica.address().shard(),
                    new AdminOperation.TransferLeadership(replica.address().replica()));
        cluster.run(Duration.ofSeconds(1));
        assertThat(node.host().status().replicas())
                .hasSizeGreaterThanOrEqualTo(3)
                .allMatch(replica -> cluster.leaderOf(replica.address().shard()).equals(node.name));
        loops.isWatching = true;
        return table;
    }

    private void assertNothingWasShared() {
        assertThat(loops.shared).isEmpty();
        assertThat(node.failures).isEmpty();
    }

    private Request request(TableId table, Operation operation) {
        return client.request(table, Consistency.LINEARIZABLE, _ -> operation);
    }

    private static Operation lock(Attempt attempt, String key) {
        return new TransactionQuery.Read(
                new RowsToRead.Keys(List.of(Bytes.utf8(key))),
                ReadTime.atLeast(HybridTime.ZERO),
                Optional.of(
                        new LockRequest(
                                attempt,
                                LockMode.EXCLUSIVE,
                                WaitPolicy.WAIT,
                                500,
                                HybridTime.ZERO)));
    }

    /// Its two rows lie in one shard for some keys, and in two for most.
    private static CommitRequest commit(Attempt attempt, TableId table, String key) {
        List<Mutation> writes =
                List.of(
                        new Mutation.Put(Bytes.utf8(key), Bytes.utf8("v")),
                        new Mutation.Put(Bytes.utf8(key + " too"), Bytes.utf8("v")));
        var part =
                new CommitRequest.TablePart(table, new ReadWriteSet(List.of(), List.of(), writes));
        return new CommitRequest(
                attempt, 0, true, List.of(part), List.of(), HybridTime.ZERO, false);
    }

    /// The first byte of a partition chooses its shard.
    private static ProgramCall call(int program, String key) {
        Bytes row =
                Bytes.wrap(new byte[] {(byte) (10 * KEYS.indexOf(key))})
                        .concat(Bytes.utf8("-partition"));
        return new ProgramCall(program, Partitions.around(row), row);
    }

    @Test
    void aFolderOpensWithAnotherNumberOfLoops() {
        TableId table = create("replicas=1 shards=8");
        for (Loops next : List.of(loops, Loops.ONE)) {
            String value = "before " + next.count();
            askForAllKeys(key -> client.putRequest(table, key, value));

            restartWith(next);

            assertThat(askForAllKeys(key -> client.read(table, key, Consistency.LINEARIZABLE)))
                    .map(found -> TestClient.rows(found).getFirst().value().utf8())
                    .containsOnly(value);
        }
    }

    private void restartWith(Loops next) {
        cluster.kill(node.name);
        node.loops = next;
        cluster.start(node.name);
        cluster.run(Duration.ofSeconds(3));
    }

    private TableId create(String options) {
        TableId table = client.createTable(node, "t", JobCluster.policy(options));
        cluster.run(Duration.ofSeconds(3));
        return table;
    }

    private List<NodeOutcome> askForAllKeys(Function<String, Request> request) {
        List<Request> all = KEYS.stream().map(request).toList();
        all.forEach(each -> client.send(node, each));
        List<NodeOutcome> outcomes = all.stream().map(client::await).toList();
        assertThat(outcomes).hasOnlyElementsOfType(Outcome.Done.class);
        return outcomes;
    }
}
