package io.capstan.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.FakeNode.SentRequest;
import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// The outcome of a command that was not carried out by its deadline: refused if every attempt was
/// refused, else unknown.
class RefusedOrUnknownTest {
    private static final NodeOutcome TOO_FEW = FakeNode.refused(ErrorCode.NO_QUORUM);

    private final FakeNode dialogue = FakeNode.withThree();

    @Test
    void aCommandWhoseEveryAttemptWasRefusedIsRefusedAtItsDeadline() {
        dialogue.put();
        refuse(5);
        dialogue.advance(Duration.ofSeconds(10));

        assertThat(code()).isEqualTo(ErrorCode.NO_QUORUM);
    }

    @Test
    void oneAttemptWithoutAnAnswerMakesItUnknown() {
        dialogue.put();
        dialogue.sent();
        dialogue.toNextTimer();
        refuse(5);
        dialogue.advance(Duration.ofSeconds(10));

        assertThat(dialogue.onlyOutcome()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void anAttemptUnderWayAtTheDeadlineMakesItUnknown() {
        dialogue.put();
        refuse(5);
        dialogue.toNextTimer();
        dialogue.onlySent();
        dialogue.advance(Duration.ofSeconds(10));

        assertThat(dialogue.onlyOutcome()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void anUnknownAttemptMakesTheCommandUnknown() {
        dialogue.put();
        dialogue.answer(dialogue.onlySent(), new Outcome.Unknown("held by 1 of 2"));
        dialogue.toNextTimer();
        refuse(5);
        dialogue.advance(Duration.ofSeconds(10));

        assertThat(dialogue.onlyOutcome())
                .isInstanceOfSatisfying(
                        Outcome.Unknown.class,
                        unknown ->
                                assertThat(unknown.reason())
                                        .contains("last refusal: refused with CAP-1102"));
    }

    @Test
    void aRefusalThatCallsItselfFinalLeavesAWriteUnknown() {
        dialogue.put();
        dialogue.answer(dialogue.onlySent(), new Outcome.Unknown("held by 1 of 2"));
        dialogue.toNextTimer();
        dialogue.answer(
                dialogue.onlySent(),
                Refusal.asFinal(FakeNode.refused(ErrorCode.PERMISSION_DENIED)));

        assertThat(dialogue.onlyOutcome()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void theLastUnknownReasonIsReportedIfNobodyRefused() {
        dialogue.put();
        dialogue.answer(dialogue.onlySent(), new Outcome.Unknown("held by 1 of 2"));
        dialogue.advance(Duration.ofSeconds(10));

        assertThat(dialogue.onlyOutcome().toString()).contains("held by 1 of 2");
    }

    /// A node with the full deadline could never report why it has no answer.
    @Test
    void aNodeGivesUpInTimeToSayWhy() {
        dialogue.put();

        assertThat(dialogue.onlySent().remainingMillis()).isBetween(9_700L, 9_900L);
    }

    @Test
    void aConnectionThatEndedUnderAnAttemptMakesItUnknown() {
        dialogue.put();
        dialogue.session.connectionLost(dialogue.onlySent().to(), dialogue.now);
        dialogue.toNextTimer();
        refuse(5);
        dialogue.advance(Duration.ofSeconds(10));

        assertThat(dialogue.onlyOutcome()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void unsentAttemptsCountAsWithoutEffect() {
        dialogue.put();
        for (int i = 0; i < 5; i++) {
            dialogue.session.notConnected(dialogue.onlySent().to(), dialogue.now);
            dialogue.toNextTimer();
        }
        refuse(1);
        dialogue.advance(Duration.ofSeconds(10));

        assertThat(code()).isEqualTo(ErrorCode.NO_QUORUM);
    }

    @Test
    void aCommandThatReachedNobodyIsRefused() {
        dialogue.put();
        dialogue.session.notConnected(dialogue.onlySent().to(), dialogue.now);
        dialogue.advance(Duration.ofSeconds(10));

        assertThat(code()).isEqualTo(ErrorCode.NO_ANSWER);
    }

    /// The network may deliver the refusal of the first attempt again while the same node carries
    /// out the second one.
    @Test
    void aDuplicatedRefusalDoesNotApplyToTheNextAttempt() {
        FakeNode alone = FakeNode.connected(ClientOptions.DEFAULT, FakeNode.N1);
        alone.put();
        SentRequest first = alone.onlySent();
        Bytes refusal = alone.answer(FakeNode.N1, first.request().id(), TOO_FEW, FakeNode.CLUSTER);
        alone.session.received(FakeNode.N1, refusal, alone.now);
        alone.toNextTimer();
        alone.onlySent();
        alone.session.received(FakeNode.N1, refusal, alone.now);
        alone.advance(Duration.ofSeconds(10));

        assertThat(alone.onlyOutcome()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aPermanentRefusalIsFinalIfAllEarlierAttemptsWereRefused() {
        dialogue.put();
        refuse(2);
        dialogue.toNextTimer();
        dialogue.answer(dialogue.onlySent(), FakeNode.refused(ErrorCode.DISK_FULL));

        assertThat(code()).isEqualTo(ErrorCode.DISK_FULL);
    }

    /// Refuses this many attempts, beginning with the open one, for lack of replicas.
    private void refuse(int attempts) {
        for (int i = 0; i < attempts; i++) {
            if (i > 0) dialogue.toNextTimer();
            dialogue.answer(dialogue.onlySent(), TOO_FEW);
        }
    }

    private ErrorCode code() {
        return ((Refusal) dialogue.onlyOutcome()).code();
    }
}
