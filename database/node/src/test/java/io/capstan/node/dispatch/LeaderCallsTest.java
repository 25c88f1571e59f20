package io.capstan.node.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestPort;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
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
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LeaderCallsTest {
    private final TestCluster world = TestCluster.atNewestVersion(3);
    private final TestClient client = world.client();
    private final TableId table =
            client.createTable(world.node("n1"), "carts", TestCluster.policy(1));
    private final ShardId shard =
            ((Outcome.Done) client.put(world.node("n1"), table, "k", "v")).shard();
    private final TestNode leader = world.node(world.leaderOf(shard));
    private final TestNode follower = world.node(leader.name.equals("n1") ? "n2" : "n1");
    private int requestedTurns;

    LeaderCallsTest() {
        world.run(Duration.ofMillis(300));
    }

    private @Nullable NodeOutcome call(TestNode at, Request request, HybridTime seen) {
        return at.host()
                .tryCall(
                        new RequestPort.Call(request, 0, seen, "", false, false),
                        () -> requestedTurns++);
    }

    private @Nullable NodeOutcome call(Request request) {
        return call(leader, request, HybridTime.ZERO);
    }

    private Request get() {
        return client.read(table, "k", Consistency.LINEARIZABLE);
    }

    private Request lock(int transaction, String... keys) {
        var attempt = Attempt.first(new TransactionId(world.wallMillis(), transaction));
        var lock =
                new LockRequest(
                        attempt, LockMode.EXCLUSIVE, WaitPolicy.NOWAIT, 100, HybridTime.ZERO);
        var rows = new RowsToRead.Keys(List.of(keys).stream().map(Bytes::utf8).toList());
        var read =
                new TransactionQuery.Read(
                        rows, ReadTime.atLeast(HybridTime.ZERO), Optional.of(lock));
        return client.request(table, Consistency.LINEARIZABLE, _ -> read);
    }

    @Test
    void onlyTheLeaderAnswersAndItsReplicaTakesNoStep() {
        long steps = leader.replicaSteps;

        assertThat(call(follower, get(), HybridTime.ZERO)).isNull();
        assertThat(call(get()))
                .isInstanceOfSatisfying(
                        Outcome.Done.class,
                        done ->
                                assertThat(TestClient.rows(done).getFirst().value().utf8())
                                        .isEqualTo("v"));
        assertThat(leader.replicaSteps).isEqualTo(steps);
    }

    @Test
    void aLeaseThatHasEndedSinceTheLastTurnAnswersNothing() {
        leader.setClockAhead(Duration.ofSeconds(5));

        assertThat(call(get())).isNull();
        assertThat(call(lock(1, "k"))).isNull();
    }

    @Test
    void aSessionThatHasSeenALaterTimeSendsARequest() {
        assertThat(call(leader, get(), HybridTime.ofMillis(world.wallMillis() + 100))).isNull();
    }

    @Test
    void aWriteInTheLogHoldsBackOnlyTheCallsForItsRow() {
        world.nodes().forEach(node -> node.stallSyncs(true));
        client.send(leader, client.putRequest(table, "k", "later"));
        world.run(Duration.ofMillis(10));

        assertThat(call(lock(1, "k"))).isNull();
        assertThat(call(lock(1, "other"))).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aLockKeepsCallsAndRequestsOutUntilItsLeaseEnds() {
        assertThat(call(lock(1, "k"))).isInstanceOf(Outcome.Done.class);

        assertThat(requestedTurns).isOne();
        assertThat(call(lock(2, "k"))).isNull();
        assertThat(client.ask(follower, lock(3, "k"))).isInstanceOf(Refusal.class);
        world.run(TransactionLimits.LOCK_LEASE.plusSeconds(1));
        assertThat(client.ask(follower, lock(4, "k"))).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aCallThatCannotHaveAllItsLocksTakesNone() {
        assertThat(call(lock(1, "k"))).isInstanceOf(Outcome.Done.class);

        assertThat(call(lock(2, "free", "k"))).isNull();
        assertThat(call(lock(3, "free"))).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void longAnswersEndTheCallsUntilTheNextTurn() {
        client.put(leader, table, "k", "v".repeat(400_000));
        for (int i = 0; i < 3; i++) assertThat(call(get())).isNotNull();

        assertThat(call(get())).isNull();
        world.run(Duration.ofMillis(300));
        assertThat(call(get())).isNotNull();
    }

    @Test
    void aCallMeetsTheAccessCheck() {
        Refusal denied = new Refusal(ErrorCode.PERMISSION_DENIED, "no");
        leader.host().restrictClients((_, _) -> Optional.of(denied));

        assertThat(call(get())).isEqualTo(denied);
    }
}
