package io.capstan.node.dispatch;

import static io.capstan.core.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// What the waiter for a row's lock gets, and when, once the holder commits within one shard.
class NextLockHolderTest {
    private final TestCluster cluster = TestCluster.atNewestVersion(3);
    private final TestClient client = cluster.client();
    private final TableId table =
            client.createTable(cluster.node("n1"), "t", TestCluster.policy(1));
    private final ShardId shard =
            ((Outcome.Done) client.put(cluster.node("n1"), table, "k", "old")).shard();
    private final TestNode leader = cluster.node(cluster.leaderOf(shard));
    private final Attempt holder = begin();

    NextLockHolderTest() {
        cluster.run(Duration.ofMillis(300));
        client.ask(leader, lock(holder));
    }

    @Test
    void theTurnThatAnswersTheCommitAnswersTheWaiter() {
        Request waiter = queued(lock(begin()));
        leader.mostAnswersInTurn = 0;

        client.ask(leader, commit());

        assertThat(valueOf(waiter)).isEqualTo("committed");
        assertThat(leader.mostAnswersInTurn).isEqualTo(2);
    }

    @Test
    void aWaiterGetsTheValueOfAPlainWriteThatStoodBeforeIt() {
        queued(client.putRequest(table, "k", "plain"));
        Request waiter = queued(lock(begin()));

        client.ask(leader, commit());

        assertThat(valueOf(waiter)).isEqualTo("plain");
    }

    private Request queued(Request request) {
        client.send(leader, request);
        cluster.run(Duration.ofMillis(10));
        return request;
    }

    private String valueOf(Request lock) {
        var read = (TransactionResult.RowsRead) ((Outcome.Done) client.await(lock)).result();
        return read.rows().getFirst().value().utf8();
    }

    private Attempt begin() {
        return Attempt.first(new TransactionId(cluster.wallMillis(), 0));
    }

    private Request lock(Attempt attempt) {
        var lock =
                new LockRequest(attempt, LockMode.EXCLUSIVE, WaitPolicy.WAIT, 500, HybridTime.ZERO);
        return request(
                new TransactionQuery.Read(
                        new RowsToRead.Keys(List.of(utf8("k"))),
                        ReadTime.atLeast(HybridTime.ZERO),
                        Optional.of(lock)));
    }

    private Request commit() {
        List<Mutation> writes = List.of(new Mutation.Put(utf8("k"), utf8("committed")));
        var part =
                new CommitRequest.TablePart(table, new ReadWriteSet(List.of(), List.of(), writes));
        return request(
                new CommitRequest(
                        holder, 0, true, List.of(part), List.of(), HybridTime.ZERO, false));
    }

    private Request request(Operation operation) {
        return client.request(table, Consistency.LINEARIZABLE, _ -> operation);
    }
}
