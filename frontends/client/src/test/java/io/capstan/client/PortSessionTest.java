package io.capstan.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.RequestPort;
import io.capstan.core.request.Result;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortSessionTest implements RequestPort {

    private static final long SECOND = 1_000_000_000L;

    private long wallMillis;
    private final List<Call> calls = new ArrayList<>();
    private final PortSession session =
            new PortSession(
                    this,
                    (id, outcome) -> {},
                    NodeId.client(5),
                    new ClientId(42),
                    FakeNode.N1,
                    new Randomness(3),
                    ClientOptions.DEFAULT);

    @Override
    public ClusterId cluster() {
        return FakeNode.CLUSTER;
    }

    @Override
    public HybridTime time() {
        return HybridTime.ofMillis(7);
    }

    @Override
    public boolean submit(Call call, Receiver receiver) {
        return calls.add(call);
    }

    @Override
    public boolean isFarAhead(HybridTime time) {
        return time.millis() > 60_000;
    }

    @Override
    public void close(NodeId origin) {}

    private void submit(Operation operation, String user, Consistency... levels) {
        var request =
                new ClientRequest(
                        FakeNode.TABLE,
                        ShardId.NONE,
                        List.of(levels),
                        operation,
                        TraceContext.NONE,
                        Duration.ofSeconds(10));
        session.submit(0, wallMillis, request, new Requester(user, false));
    }

    private void put(String user) {
        submit(Requests.put(FakeNode.KEY, Bytes.utf8(user)), user, Consistency.LINEARIZABLE);
    }

    private void answer(NodeOutcome outcome) {
        session.answered(calls.getLast().request().id(), outcome, 0);
    }

    @Test
    void writesToARowGoInOrderEachForItsUserAndWithWhatTheSessionHasSeen() {
        put("ann");
        put("bob");
        assertThat(calls).extracting(Call::user).containsExactly("ann");

        answer(FakeNode.DONE);
        assertThat(calls).extracting(Call::user).containsExactly("ann", "bob");
        assertThat(calls.getLast().request().token().positions()).containsKey(new ShardId(4));
    }

    @Test
    void aSlowRequestIsLeftToTheRouterUntilItsDeadline() {
        put("ann");
        assertThat(session.nextTimerNanos()).isEqualTo(10 * SECOND);

        session.elapsed(10 * SECOND);
        assertThat(calls).hasSize(1);
        assertThat(session.drainResults().getFirst().outcome()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void anUnknownOutcomeIsAskedAgainUnderTheSameIdAndNeverBecomesARefusal() {
        put("ann");
        answer(new Outcome.Unknown("the leader died"));
        session.elapsed(SECOND);
        answer(FakeNode.refused(ErrorCode.DISK_FULL));

        assertThat(calls.get(1).request()).isEqualTo(calls.get(0).request());
        assertThat(session.drainResults().getFirst().outcome()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aReadFallsBackAfterHalfOfItsTime() {
        submit(Requests.get(FakeNode.KEY), "ann", Consistency.LINEARIZABLE, Consistency.EVENTUAL);
        session.elapsed(5 * SECOND);

        assertThat(calls)
                .extracting(call -> call.request().level())
                .containsExactly(Consistency.LINEARIZABLE, Consistency.EVENTUAL);
    }

    @Test
    void aWriteDoesNotInheritTheTimeOfAClockThatWasAhead() {
        wallMillis = 7_200_000;
        put("ann");
        answer(FakeNode.refused(ErrorCode.DISK_FULL));
        wallMillis = 0;
        put("bob");
        assertThat(calls.getLast().request().tag().startTime().millis()).isEqualTo(7);
    }

    @Test
    void aTimeFromTheFutureFailsOnlyARequestThatDependsOnIt() {
        HybridTime future = HybridTime.ofMillis(7_200_000);
        var done =
                new Outcome.Done(
                        Result.WRITTEN, new ShardId(4), ReadPosition.atIndex(1, future), future);
        for (Consistency level : List.of(Consistency.LINEARIZABLE, Consistency.CAUSAL)) {
            submit(Requests.get(FakeNode.KEY), "ann", level);
            answer(done);
        }
        put("ann");
        answer(done);

        assertThat(session.drainResults())
                .extracting(result -> result.outcome().getClass().getSimpleName())
                .containsExactly("Done", "Refusal", "Unknown");
        assertThat(session.seen()).isEqualTo(HybridTime.ZERO);
    }
}
