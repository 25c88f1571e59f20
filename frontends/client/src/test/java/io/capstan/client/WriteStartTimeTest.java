package io.capstan.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.FakeNode.SentRequest;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.time.HybridTime;
import org.junit.jupiter.api.Test;

/// Writes to tables that are linearizable without a log: a replica first reports the newest
/// version, and then the client alone chooses the write's start time.
class WriteStartTimeTest {
    private static final HybridTime NEWEST = HybridTime.ofMillis(5_000_000);
    private static final NodeOutcome PRECEDED =
            new Outcome.Done(
                    Result.NEWEST_TIMESTAMP,
                    new ShardId(4),
                    ReadPosition.atIndex(0, HybridTime.ZERO),
                    NEWEST);

    private final FakeNode dialogue = FakeNode.withThree();

    @Test
    void theWriteIsSentAgainWithALaterStartTime() {
        dialogue.put();
        SentRequest asking = dialogue.onlySent();
        assertThat(asking.request().tag().startTimeConfirmed()).isFalse();
        dialogue.answer(asking, PRECEDED);
        SentRequest writing = dialogue.onlySent();
        assertThat(writing.request().tag().startTimeConfirmed()).isTrue();
        assertThat(writing.request().tag().startTime()).isGreaterThan(NEWEST);
        assertThat(writing.request().id()).isNotEqualTo(asking.request().id());
        dialogue.answer(writing, FakeNode.DONE);
        assertThat(dialogue.onlyOutcome()).isEqualTo(FakeNode.DONE);
    }

    /// A retry with another start time could overwrite a later write.
    @Test
    void everyAttemptHasTheSameStartTime() {
        SentRequest first = written();
        dialogue.toNextTimer();
        assertThat(dialogue.onlySent().request()).isEqualTo(first.request());
    }

    @Test
    void aDuplicatedTimestampAnswerCausesOneWrite() {
        dialogue.put();
        SentRequest asking = dialogue.onlySent();
        dialogue.answer(asking, PRECEDED);
        dialogue.onlySent();
        dialogue.answer(asking, PRECEDED);
        assertThat(dialogue.sent()).isEmpty();
    }

    /// The first request only asked for the newest version, so it cannot have written anything.
    @Test
    void aRefusalOfTheOnlyWriteAttemptIsFinal() {
        NodeOutcome full = FakeNode.refused(ErrorCode.DISK_FULL);
        dialogue.answer(written(), full);
        assertThat(dialogue.onlyOutcome()).isEqualTo(full);
    }

    @Test
    void aRefusalAfterAnotherAttemptIsUnknown() {
        written();
        dialogue.toNextTimer();
        dialogue.answer(dialogue.onlySent(), FakeNode.refused(ErrorCode.DISK_FULL));
        assertThat(dialogue.onlyOutcome()).isInstanceOf(Outcome.Unknown.class);
    }

    private SentRequest written() {
        dialogue.put();
        dialogue.answer(dialogue.onlySent(), PRECEDED);
        return dialogue.onlySent();
    }
}
