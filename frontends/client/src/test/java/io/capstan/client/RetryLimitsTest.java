package io.capstan.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.wire.RequestMarks;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What a session does when nodes are overloaded, and that this does not get in the way of a
/// failover.
class RetryLimitsTest {

    private static final Refusal BUSY =
            Refusal.withRetryAfter(new Refusal(ErrorCode.OVERLOADED, "busy"), 200);

    private final FakeNode node = FakeNode.withThree();

    /// The node refuses this many new writes; returns the results that the program gets at once.
    private List<FinishedRequest> shedNewWrites(int writes) {
        for (int i = 0; i < writes; i++) node.put();
        node.sent().forEach(sent -> node.answer(sent, BUSY));
        return node.session.drainResults();
    }

    /// Requests of transactions, of which any number can be in flight.
    private void submitOutsideTheWindow(int requests) {
        var release = new TransactionQuery.ReleaseLocks(Attempt.first(new TransactionId(1, 1)));
        for (int i = 0; i < requests; i++) node.submit(release);
    }

    @Test
    void aShedRequestReturnsToTheSameNodeAfterItsTime() {
        node.put();
        FakeNode.SentRequest first = node.onlySent();
        long refusedAt = node.now;
        node.answer(first, BUSY);
        node.toNextTimer();

        FakeNode.SentRequest second = node.onlySent();
        assertThat(node.now - refusedAt).isBetween(200_000_000L, 300_000_000L);
        assertThat(second.to()).isEqualTo(first.to());
        assertThat(second.request()).isEqualTo(first.request());
        assertThat(second.marks()).isEqualTo(new RequestMarks(true, false, true));
    }

    @Test
    void beyondTheBudgetTheProgramGetsTheRefusalAtOnce() {
        assertThat(shedNewWrites(100))
                .hasSize(68)
                .allMatch(result -> result.outcome().equals(BUSY));
    }

    @Test
    void soItDoesIfTheTimeEndsAfterTheDeadline() {
        node.submit(Requests.get(FakeNode.KEY), Duration.ofMillis(150));
        node.answer(node.onlySent(), BUSY);

        assertThat(node.onlyOutcome()).isEqualTo(BUSY);
    }

    @Test
    void anUnknownOutcomeIsResolvedEvenWithoutTokens() {
        long ticket = node.put();
        node.answer(node.onlySent(), new Outcome.Unknown("the leader died"));
        node.toNextTimer();
        FakeNode.SentRequest second = node.onlySent();
        shedNewWrites(100);
        node.answer(second, BUSY);
        assertThat(node.session.drainResults()).isEmpty();

        node.advance(Duration.ofMillis(400));
        node.sent().forEach(sent -> node.answer(sent, FakeNode.DONE));
        assertThat(node.session.drainResults())
                .anyMatch(result ->
                        result.ticket() == ticket && result.outcome().equals(FakeNode.DONE));
    }

    @Test
    void backgroundWorkWaitsInsteadOfFailing() {
        shedNewWrites(100);
        var get =
                new ClientRequest(
                        FakeNode.TABLE,
                        ShardId.NONE,
                        List.of(Consistency.EVENTUAL),
                        Requests.get(FakeNode.KEY),
                        TraceContext.NONE,
                        Duration.ofSeconds(5));
        node.session.submit(node.now, node.now / 1_000_000, get, Requester.BACKGROUND);
        node.answer(node.onlySent(), BUSY);
        node.advance(Duration.ofMillis(400));

        assertThat(node.session.drainResults()).isEmpty();
        assertThat(node.sent()).anyMatch(sent -> sent.marks().isBackground());
    }

    @Test
    void timeoutsAtALivingNodeAreRetriedOnlyWithinTheBudget() {
        submitOutsideTheWindow(1_000);
        node.answer(node.sent().getFirst(), FakeNode.DONE);
        node.advance(Duration.ofSeconds(1));

        assertThat(node.sent()).hasSize(2 * ClientOptions.WINDOW + 32);
    }

    @Test
    void allRequestsLeaveASilentContact() {
        submitOutsideTheWindow(1_000);
        NodeId silent = node.sent().getFirst().to();
        node.advance(Duration.ofSeconds(1));

        assertThat(node.sent()).hasSize(1_000).noneMatch(sent -> sent.to().equals(silent));
    }
}
