package io.capstan.node.dispatch;

import static io.capstan.core.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.ChangeSettings;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import io.capstan.transaction.coordinator.VotesMark;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Commits that write one row in each of a table's two shards, which `n1` leads.
class CommitByVotesTest {
    /// From the client to its node and back.
    private static final long CLIENT_MILLIS = 2;

    private final TestCluster cluster = TestCluster.atNewestVersion(3);
    private final TestClient client = cluster.client();
    private final TestNode leader = cluster.node("n1");
    private final TableId table = client.createTable(leader, "t", TestCluster.policy(2));
    private final TreeMap<ShardId, String> keys = new TreeMap<>();
    private final String hot;
    private final long roundMillis;
    private long nonce;

    CommitByVotesTest() {
        for (int i = 0; keys.size() < 2; i++)
            keys.put(((Outcome.Done) client.put(leader, table, "k" + i, "old")).shard(), "k" + i);
        hot = keys.lastEntry().getValue();
        keys.keySet().forEach(shard -> client.ask(leader, transfer(shard, leader)));
        cluster.run(Duration.ofSeconds(1));
        keys.values().forEach(key -> client.put(leader, table, key, "old"));
        roundMillis = millisOf(client.putRequest(table, hot, "old")) - CLIENT_MILLIS;
    }

    @Test
    void itTakesOneRound() {
        assertThat(millisOf(commit(begin(), List.of(), CommitShortcuts.VOTES)))
                .isEqualTo(CLIENT_MILLIS + roundMillis);
    }

    @Test
    void twoPhasesTakeTwo() {
        assertThat(millisOf(commit(begin(), List.of(), CommitShortcuts.NONE)))
                .isEqualTo(CLIENT_MILLIS + 2 * roundMillis);
    }

    @Test
    void eachHolderKeepsALockForOneRound() {
        assertThat(millisPerHolder(CommitShortcuts.VOTES)).isEqualTo(CLIENT_MILLIS + roundMillis);
    }

    @Test
    void withTwoPhasesItKeepsItForTwo() {
        assertThat(millisPerHolder(CommitShortcuts.NONE))
                .isEqualTo(CLIENT_MILLIS + 2 * roundMillis);
    }

    @Test
    void leadersOnAnotherNodeCostASecondTripUntilTheBalancerGathersThem() {
        client.ask(leader, transfer(keys.firstKey(), cluster.node("n2")));
        cluster.run(Duration.ofSeconds(1));
        keys.values().forEach(key -> client.put(leader, table, key, "old"));
        long apart = millisPerHolder(CommitShortcuts.VOTES);
        assertThat(millisPerHolder(CommitShortcuts.NONE)).isEqualTo(apart + roundMillis);
        client.administer(
                leader,
                ShardId.NONE,
                new ChangeSettings(
                        new TreeMap<>(Map.of("balancing", "on", "balance.delay", "500ms"))));

        for (int i = 0; i < 100; i++) {
            client.ask(leader, commit(begin(), List.of(), CommitShortcuts.VOTES));
            cluster.run(Duration.ofMillis(100));
        }

        assertThat(millisPerHolder(CommitShortcuts.VOTES))
                .isEqualTo(CLIENT_MILLIS + roundMillis)
                .isLessThan(apart);
    }

    @Test
    void allVotesCommitWithoutTheirCoordinator() {
        loseCoordinatorWithAllVotes();

        for (String key : keys.values())
            assertThat(client.get(leader, table, key)).isEqualTo("new");
    }

    @Test
    void aQuestionAboutTheOutcomeWaitsForTheInquiry() {
        var question =
                new TransactionQuery.FindOutcome(
                        Attempt.all(loseCoordinatorWithAllVotes().transaction()));

        assertThat(result(client.ask(leader, request(question).withShard(keys.firstKey(), 0))))
                .isInstanceOf(TransactionResult.Committed.class);
    }

    @Test
    void aStepThatHasReadAnUnwrittenCommitWaitsForItsFinish() {
        Request first = commit(begin(), List.of(), CommitShortcuts.VOTES);
        Attempt next = begin();
        client.ask(leader, lock(((CommitRequest) first.operation()).attempt()));
        Request waiting = lock(next);
        client.send(leader, waiting);
        client.send(leader, first);
        cluster.run(Duration.ofMillis(roundMillis - 1));
        client.send(leader, transfer(keys.lastKey(), cluster.node("n2")));

        NodeOutcome second =
                client.ask(leader, commit(next, readOf(waiting), CommitShortcuts.VOTES));

        assertThat(result(second)).isInstanceOf(TransactionResult.Committed.class);
    }

    @Test
    void aCommitWhoseBriefOutcomeMayBeGoneIsNotTriedAgain() {
        Attempt old =
                Attempt.first(
                        new TransactionId(
                                cluster.wallMillis() - TransactionLimits.BRIEF_RETENTION.toMillis(),
                                1));

        assertThat(client.ask(leader, commit(old, List.of(), CommitShortcuts.ALL)).toString())
                .contains("CAP-1109");
    }

    private Attempt loseCoordinatorWithAllVotes() {
        Attempt attempt = begin();
        TestNode coordinator = cluster.node("n3");
        client.send(coordinator, commit(attempt, List.of(), CommitShortcuts.VOTES));
        cluster.runUntil(
                "it has all votes",
                () -> coordinator.marks.contains(VotesMark.COMMITTED_IN_ONE_ROUND));
        cluster.kill(coordinator.name);
        return attempt;
    }

    /// Each of some transactions queues for the hot row, and commits once it has it.
    private long millisPerHolder(CommitShortcuts shortcuts) {
        List<Attempt> holders = Stream.generate(this::begin).limit(5).toList();
        List<Request> locks = holders.stream().map(this::lock).toList();
        locks.forEach(lock -> client.send(leader, lock));
        client.await(locks.getFirst());
        long start = cluster.wallMillis();
        for (int i = 0; i < holders.size(); i++)
            assertThat(
                            result(
                                    client.ask(
                                            leader,
                                            commit(
                                                    holders.get(i),
                                                    readOf(locks.get(i)),
                                                    shortcuts))))
                    .isInstanceOf(TransactionResult.Committed.class);
        return (cluster.wallMillis() - start) / holders.size();
    }

    private List<KeyRead> readOf(Request lock) {
        Row row = ((TransactionResult.RowsRead) result(client.await(lock))).rows().getFirst();
        return List.of(new KeyRead(row.key(), row.version()));
    }

    private long millisOf(Request request) {
        cluster.run(Duration.ofMillis(10));
        long start = cluster.wallMillis();
        assertThat(result(client.ask(leader, request)))
                .isNotInstanceOf(TransactionResult.Aborted.class);
        return cluster.wallMillis() - start;
    }

    private Attempt begin() {
        return Attempt.first(new TransactionId(cluster.wallMillis(), ++nonce));
    }

    private Request transfer(ShardId shard, TestNode to) {
        ReplicaId replica =
                to.host().status().replicas().stream()
                        .filter(each -> each.address().shard().equals(shard))
                        .findFirst()
                        .orElseThrow()
                        .address()
                        .replica();
        return request(new AdminOperation.TransferLeadership(replica)).withShard(shard, 0);
    }

    private Request lock(Attempt attempt) {
        var lock =
                new LockRequest(attempt, LockMode.EXCLUSIVE, WaitPolicy.WAIT, 500, HybridTime.ZERO);
        return request(
                new TransactionQuery.Read(
                        new RowsToRead.Keys(List.of(utf8(hot))),
                        ReadTime.atLeast(HybridTime.ZERO),
                        Optional.of(lock)));
    }

    private Request commit(Attempt attempt, List<KeyRead> reads, CommitShortcuts shortcuts) {
        List<Mutation> writes =
                keys.values().stream()
                        .<Mutation>map(key -> new Mutation.Put(utf8(key), utf8("new")))
                        .toList();
        var part = new CommitRequest.TablePart(table, new ReadWriteSet(reads, List.of(), writes));
        return request(
                new CommitRequest(
                                attempt, 0, true, List.of(part), List.of(), HybridTime.ZERO, false)
                        .with(shortcuts));
    }

    private Request request(Operation operation) {
        return client.request(table, Consistency.LINEARIZABLE, _ -> operation);
    }

    private static Result result(NodeOutcome outcome) {
        return ((Outcome.Done) outcome).result();
    }
}
