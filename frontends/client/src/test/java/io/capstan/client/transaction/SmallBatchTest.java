package io.capstan.client.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.TransactionId;
import org.junit.jupiter.api.Test;

class SmallBatchTest {
    private static final TransactionId ID = new TransactionId(1_000, 7);

    @Test
    void anUnknownOutcomeNamesTheTransactionAndAllowsNoSecondAttempt() {
        assertThatThrownBy(() -> SmallBatch.commitTime(ID, new Outcome.Unknown("no answer")))
                .isInstanceOfSatisfying(
                        TransactionFailure.class,
                        failure ->
                                assertThat(failure.outcome())
                                        .isInstanceOf(Outcome.Unknown.class)
                                        .asString()
                                        .contains("capstan txn show " + ID));
    }

    @Test
    void onlyARecordedAbortAllowsASecondAttempt() {
        var aborted = new TransactionResult.Aborted(ErrorCode.ROW_LOCKED, "locked");
        NodeOutcome recorded =
                new Outcome.Done(
                        aborted,
                        ShardId.SYSTEM,
                        ReadPosition.atIndex(1, HybridTime.ZERO),
                        HybridTime.ZERO);

        assertThat(SmallBatch.commitTime(ID, recorded)).isEmpty();
        assertThatThrownBy(() -> SmallBatch.commitTime(ID, aborted.asRefusal()))
                .isInstanceOf(TransactionFailure.class);
    }
}
