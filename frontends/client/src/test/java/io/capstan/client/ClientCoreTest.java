package io.capstan.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.FakeNode.SentRequest;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.trace.TraceContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClientCoreTest {
    private static final NodeOutcome NO_LEADER = FakeNode.refused(ErrorCode.NO_LEADER);

    @Test
    void aRequestIsSentOnceAndFinishedByItsAnswer() {
        FakeNode node = FakeNode.withThree();
        long ticket = node.put();
        SentRequest sent = node.onlySent();
        node.answer(sent, FakeNode.DONE);
        assertThat(node.session.drainResults())
                .containsExactly(
                        new FinishedRequest(
                                ticket, FakeNode.DONE, 1, Consistency.LINEARIZABLE, sent.to(), 0));
        assertThat(node.session.nextTimerNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aRetryRepeatsTheRequestUnderTheSameIdAtTheNextContact() {
        FakeNode node = FakeNode.withThree();
        node.put();
        SentRequest first = node.onlySent();
        node.toNextTimer();
        SentRequest second = node.onlySent();
        assertThat(second.request()).isEqualTo(first.request());
        assertThat(second.to()).isNotEqualTo(first.to());
        assertThat(second.remainingMillis()).isLessThan(first.remainingMillis());
    }

    /// Until then, a connection that still holds the frames can report that they never left.
    @Test
    void aTimeoutCanBeSeenBeforeItIsApplied() {
        FakeNode node = FakeNode.withThree();
        node.put();
        SentRequest sent = node.onlySent();
        long due = node.session.nextTimerNanos();
        assertThat(node.session.givesUp(due - 1)).isFalse();
        assertThat(node.session.givesUp(due)).isTrue();
        node.session.notConnected(sent.to(), due);
        assertThat(node.session.givesUp(due)).isFalse();
    }

    @Test
    void everyContactIsAskedWhileNoneAnswers() {
        FakeNode node = FakeNode.withThree();
        node.put();
        List<NodeId> asked = new ArrayList<>(List.of(node.onlySent().to()));
        for (int i = 0; i < 2; i++) {
            node.toNextTimer();
            asked.add(node.onlySent().to());
        }
        assertThat(asked).containsExactlyInAnyOrder(FakeNode.N1, FakeNode.N2, FakeNode.N3);
    }

    @Test
    void temporaryRefusalsAreRetriedWithBackoff() {
        FakeNode node = FakeNode.withThree();
        node.put();
        List<Long> pauses = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            node.answer(node.onlySent(), NO_LEADER);
            assertThat(node.sent()).isEmpty();
            long before = node.now;
            node.toNextTimer();
            pauses.add((node.now - before) / 1_000_000);
        }
        assertThat(pauses.getFirst()).isBetween(5L, 10L);
        assertThat(pauses.getLast()).isBetween(160L, 320L);
    }

    @Test
    void aRedirectIsFollowedAtOnce() {
        FakeNode node = FakeNode.withThree();
        node.put();
        SentRequest first = node.onlySent();
        NodeId leader = first.to().equals(FakeNode.N2) ? FakeNode.N3 : FakeNode.N2;
        node.answer(first, new Outcome.Redirected(new ShardId(4), leader, 2));
        assertThat(node.onlySent().to()).isEqualTo(leader);
    }

    @Test
    void aRedirectLoopEndsInAPause() {
        FakeNode node = FakeNode.withThree();
        node.put();
        SentRequest sent = node.onlySent();
        int followed = 0;
        while (sent != null) {
            NodeId other = sent.to().equals(FakeNode.N1) ? FakeNode.N2 : FakeNode.N1;
            node.answer(sent, new Outcome.Redirected(new ShardId(4), other, 2));
            sent = node.sent().stream().findFirst().orElse(null);
            followed++;
        }
        assertThat(followed).isEqualTo(5);
        assertThat(node.session.nextTimerNanos()).isGreaterThan(node.now);
    }

    @Test
    void aRedirectFindsAContactByItsNodeId() {
        NodeId first = new NodeId(1001);
        NodeId second = new NodeId(1002);
        FakeNode node = FakeNode.connected(ClientOptions.DEFAULT, first, second);
        node.put();
        SentRequest sent = node.onlySent();
        NodeId real = new NodeId(77);
        node.answer(sent.to(), real, sent.request().id(), NO_LEADER, FakeNode.CLUSTER);
        node.toNextTimer();
        SentRequest again = node.onlySent();
        node.answer(again, new Outcome.Redirected(new ShardId(4), real, 2));
        assertThat(node.onlySent().to()).isEqualTo(sent.to());
    }

    @Test
    void aCommandWithoutAnAnswerIsUnknownAtItsDeadline() {
        FakeNode node = FakeNode.withThree();
        node.put();
        node.sent();
        node.advance(Duration.ofSeconds(10));
        assertThat(node.onlyOutcome()).isInstanceOf(Outcome.Unknown.class);
        assertThat(node.session.unfinished()).isZero();
    }

    @Test
    void aQueryWithoutAnAnswerIsRefusedWithTheLastRefusal() {
        FakeNode node = FakeNode.withThree();
        node.submit(Requests.get(FakeNode.KEY));
        node.answer(node.onlySent(), NO_LEADER);
        node.advance(Duration.ofSeconds(10));
        NodeOutcome outcome = node.onlyOutcome();
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Refusal.class, r -> assertThat(r.code()).isEqualTo(ErrorCode.NO_LEADER));
    }

    @Test
    void theReasonOfARefusedConnectionIsReportedIfNoOtherNodeAnswers() {
        FakeNode node = FakeNode.withThree();
        node.submit(Requests.get(FakeNode.KEY));
        NodeId asked = node.onlySent().to();
        node.refuseConnection(
                asked, new Refusal(ErrorCode.OVERLOADED, "2000 clients are connected"));
        node.session.connectionLost(asked, node.now);
        node.toNextTimer();
        assertThat(node.onlySent().to()).isNotEqualTo(asked);
        node.advance(Duration.ofSeconds(10));
        assertThat(node.onlyOutcome())
                .isInstanceOfSatisfying(
                        Refusal.class,
                        r -> assertThat(r.message()).contains("2000 clients are connected"));
    }

    @Test
    void aRefusedRetryLeavesTheOutcomeUnknown() {
        FakeNode node = FakeNode.withThree();
        node.put();
        node.sent();
        node.toNextTimer();
        node.answer(node.onlySent(), FakeNode.refused(ErrorCode.UNKNOWN_TABLE));
        assertThat(node.onlyOutcome()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aRefusalOfTheOnlyAttemptIsFinal() {
        FakeNode node = FakeNode.withThree();
        node.put();
        node.answer(node.onlySent(), FakeNode.refused(ErrorCode.UNKNOWN_TABLE));
        assertThat(node.onlyOutcome()).isEqualTo(FakeNode.refused(ErrorCode.UNKNOWN_TABLE));
    }

    @Test
    void anExpiredCommandIsUnknownBecauseACopyMayHaveBeenApplied() {
        FakeNode node = FakeNode.withThree();
        node.put();
        node.answer(node.onlySent(), FakeNode.refused(ErrorCode.EXPIRED));
        assertThat(node.onlyOutcome()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void anUnknownOutcomeIsAskedAgainUnderTheSameId() {
        FakeNode node = FakeNode.withThree();
        node.put();
        SentRequest first = node.onlySent();
        node.answer(first, new Outcome.Unknown("the leader stepped down"));
        node.toNextTimer();
        SentRequest second = node.onlySent();
        assertThat(second.request().id()).isEqualTo(first.request().id());
        node.answer(second, FakeNode.DONE);
        assertThat(node.onlyOutcome()).isEqualTo(FakeNode.DONE);
    }

    @Test
    void theAnswerToAnEarlierAttemptCounts() {
        FakeNode node = FakeNode.withThree();
        node.put();
        SentRequest first = node.onlySent();
        node.toNextTimer();
        node.answer(first, FakeNode.DONE);
        assertThat(node.onlyOutcome()).isEqualTo(FakeNode.DONE);
    }

    @Test
    void aLateRefusalOfAnEarlierAttemptIsIgnored() {
        FakeNode node = FakeNode.withThree();
        node.put();
        SentRequest first = node.onlySent();
        node.toNextTimer();
        node.sent();
        long timer = node.session.nextTimerNanos();
        node.answer(first, NO_LEADER);
        assertThat(node.session.nextTimerNanos()).isEqualTo(timer);
    }

    @Test
    void numbersHaveNoGapsAndNameTheLowestStillAwaited() {
        FakeNode node = FakeNode.withThree();
        for (int i = 0; i < 3; i++) node.put();
        List<SentRequest> sent = node.sent();
        node.answer(sent.get(0), FakeNode.DONE);
        node.answer(sent.get(2), FakeNode.DONE);
        node.put();
        Request fourth = node.onlySent().request();
        assertThat(sent).extracting(s -> s.request().id().number()).containsExactly(1L, 2L, 3L);
        assertThat(fourth.id().number()).isEqualTo(4);
        assertThat(fourth.tag().lowestAwaited()).isEqualTo(2);
    }

    @Test
    void noRequestRunsMoreThanAWindowAheadOfTheLowestAwaited() {
        FakeNode node = FakeNode.withThree();
        for (int i = 0; i < ClientOptions.WINDOW + 10; i++) node.put();
        List<SentRequest> sent = node.sent();
        assertThat(sent).hasSize(ClientOptions.WINDOW);
        sent.subList(1, sent.size()).forEach(s -> node.answer(s, FakeNode.DONE));
        assertThat(node.sent()).isEmpty();
        node.answer(sent.getFirst(), FakeNode.DONE);
        assertThat(node.sent()).hasSize(10);
    }

    @Test
    void aFullSessionRefusesAndHasSentNothing() {
        ClientOptions small =
                new ClientOptions(
                        1,
                        1,
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(1));
        FakeNode node = FakeNode.connected(small, FakeNode.N1);
        for (int i = 0; i < 3; i++) node.put();
        assertThat(node.session.drainResults())
                .singleElement()
                .satisfies(f -> assertThat(f.attempts()).isZero())
                .extracting(f -> ((Refusal) f.outcome()).code())
                .isEqualTo(ErrorCode.OVERLOADED);
    }

    @Test
    void aRequestNeverSentByItsDeadlineIsRefused() {
        FakeNode node = FakeNode.connected(ClientOptions.DEFAULT.withMaxInFlight(1), FakeNode.N1);
        node.submit(Requests.delete(FakeNode.KEY), Duration.ofSeconds(20));
        node.put();
        node.advance(Duration.ofSeconds(10));
        assertThat(node.onlyOutcome())
                .isInstanceOfSatisfying(
                        Refusal.class, r -> assertThat(r.code()).isEqualTo(ErrorCode.EXPIRED));
        assertThat(node.session.unfinished()).isEqualTo(1);
    }

    @Test
    void anOversizeRequestIsRefusedUnsent() {
        FakeNode node = FakeNode.withThree();
        Bytes large = Bytes.wrap(new byte[ClientCore.MAX_REQUEST_BYTES]);
        node.submit(Requests.put(FakeNode.KEY, large));
        assertThat(node.sent()).isEmpty();
        assertThat(node.onlyOutcome()).isInstanceOf(Refusal.class);
    }

    @Test
    void everyRequestCarriesTheSessionToken() {
        FakeNode node = FakeNode.withThree();
        node.put();
        node.answer(node.onlySent(), FakeNode.DONE);
        node.submit(Requests.get(FakeNode.KEY));
        assertThat(node.onlySent().request().token())
                .isEqualTo(node.session.session().token())
                .satisfies(t -> assertThat(t.positions()).containsKey(new ShardId(4)));
    }

    @Test
    void framesOfAnotherClusterAndGarbageAreDropped() {
        FakeNode node = FakeNode.withThree();
        node.put();
        SentRequest sent = node.onlySent();
        node.answer(sent, FakeNode.DONE);
        node.put();
        SentRequest other = node.onlySent();
        node.answer(other.to(), other.to(), other.request().id(), FakeNode.DONE, new ClusterId(1));
        node.session.received(other.to(), Bytes.utf8("no frame at all"), node.now);
        assertThat(node.session.droppedFrames()).isEqualTo(2);
        assertThat(node.session.unfinished()).isEqualTo(1);
    }

    @Test
    void requestsToALostContactAreSentElsewhere() {
        FakeNode node = FakeNode.withThree();
        node.put();
        SentRequest first = node.onlySent();
        node.session.connectionLost(first.to(), node.now);
        long before = node.now;
        node.toNextTimer();
        assertThat(node.onlySent().to()).isNotEqualTo(first.to());
        assertThat(node.now - before).isLessThanOrEqualTo(10_000_000L);
    }

    @Test
    void requestsForOneContactShareAFrame() {
        FakeNode node = FakeNode.withThree();
        for (int i = 0; i < 50; i++)
            node.submit(
                    Requests.compareAndSet(Bytes.utf8("k" + i), Optional.empty(), Bytes.utf8("v")));
        assertThat(node.session.drainFrames()).hasSize(1);
    }

    @Test
    void aTracedRequestCarriesItsTraceInEveryAttempt() {
        FakeNode node = FakeNode.withThree();
        TraceContext trace = new TraceContext(1, 2, 3);
        node.session.submit(
                node.now,
                node.now / 1_000_000,
                new ClientRequest(
                        FakeNode.TABLE,
                        ShardId.NONE,
                        List.of(Consistency.LINEARIZABLE),
                        Requests.get(FakeNode.KEY),
                        trace,
                        Duration.ofSeconds(10)));
        FakeNode.SentRequest first = node.onlySent();
        node.answer(first, new Outcome.Unknown("who knows"));
        node.toNextTimer();

        assertThat(first.request().trace()).isEqualTo(trace);
        assertThat(node.onlySent().request().trace()).isEqualTo(trace);
        node.put();
        assertThat(node.onlySent().request().trace()).isEqualTo(TraceContext.NONE);
    }
}
