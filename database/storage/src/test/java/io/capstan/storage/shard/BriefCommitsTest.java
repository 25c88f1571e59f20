package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitBallot;
import io.capstan.core.transaction.TransactionId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BriefCommitsTest {
    private static final long MINUTE = 60_000;
    private static final long CLIENT = 7L << 32;
    private static final RequestTag TAG = ShardFixtures.tag(1, 1, 1, Long.MAX_VALUE);
    private static final TransactionResult.Aborted REASON =
            new TransactionResult.Aborted(ErrorCode.COMMIT_INTERRUPTED, "asked");

    private final MemoryStore store = new MemoryStore();
    private ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE);
    private long millis = 1_000 * MINUTE + 1;
    private final Attempt first = Attempt.first(new TransactionId(millis, CLIENT));

    @Test
    void aRetryFindsTheCommitAfterARestart() {
        Result committed = commit(first);
        restartAfter(9 * MINUTE);

        assertThat(commit(first)).isEqualTo(committed);
    }

    @Test
    void aForgottenCommitIsNeverAnAbortWhateverAReplicaRemembers() {
        commit(first);
        millis += 11 * MINUTE;
        assertThat(settle(first)).isEqualTo(ErrorCode.FORGOTTEN);

        restartAfter(348 * MINUTE);
        assertThat(settle(first)).isEqualTo(ErrorCode.FORGOTTEN);
    }

    @Test
    void theTransactionOfAnotherClientCanStillBeSettled() {
        commit(first);
        Attempt other = Attempt.first(new TransactionId(millis, 2 * CLIENT));
        restartAfter(11 * MINUTE);

        assertThat(settle(other)).isEqualTo(REASON.code());
    }

    @Test
    void aLongTransactionOfTheSameClientCommitsAndIsKept() {
        commit(first);
        Attempt slow = Attempt.first(new TransactionId(millis, CLIENT + 1));
        restartAfter(30 * MINUTE);
        Result committed = commit(slow);
        restartAfter(30 * MINUTE);

        assertThat(commit(slow))
                .isInstanceOf(TransactionResult.Committed.class)
                .isEqualTo(committed);
    }

    @Test
    void aVoterKeepsTheCommitUntilAllHaveFinished() {
        List<ShardId> voters = List.of(shard.shard(), new ShardId(99));
        var asked = new TransactionCommand.VoteRequest(voters, HybridTime.ZERO, true);
        apply(
                new TransactionCommand.Prepare(
                        TAG,
                        first,
                        0,
                        shard.shard(),
                        ReadWriteSet.EMPTY,
                        Optional.empty(),
                        Optional.of(asked)));
        apply(
                new TransactionCommand.Finish(
                        TAG, first, Optional.of(HybridTime.ofMillis(millis).next()), true));
        restartAfter(600 * MINUTE);

        var voter = new TransactionCommand.Voter(first, voters, shard.shard());
        assertThat(apply(new TransactionCommand.Elect(TAG, voter, CommitBallot.NONE, REASON)))
                .isInstanceOf(TransactionResult.Committed.class);
    }

    @Test
    void aSplitAndAMergePassCommitsAndMarkersOn() {
        commit(first);
        millis += 11 * MINUTE;
        Attempt second = Attempt.first(new TransactionId(millis, CLIENT + 1));
        Result committed = commit(second);
        ShardStore left = shard;
        ShardId right = new ShardId(8);
        left.splitsAndMerges()
                .apply(
                        left.appliedIndex() + 1,
                        1,
                        HybridTime.ofMillis(++millis),
                        new ShardChange.Split(Bytes.utf8("m"), right),
                        _ -> true);
        ShardFixtures.write(store, left);
        shard = open(right);
        assertThat(commit(second)).isEqualTo(committed);
        assertThat(settle(first)).isEqualTo(ErrorCode.FORGOTTEN);

        Attempt third = Attempt.first(new TransactionId(millis, CLIENT + 2));
        committed = commit(third);
        left.splitsAndMerges()
                .merge(
                        left.appliedIndex() + 1,
                        1,
                        HybridTime.ofMillis(++millis),
                        ShardFixtures.reshaped(left, left.shard(), KeyRange.ALL),
                        wholeState().encode());
        ShardFixtures.write(store, left);
        shard = left;
        assertThat(commit(third)).isEqualTo(committed);
    }

    @Test
    void afterAnHourTheStoreAndItsSnapshotsHaveMinutesOfCommits() {
        for (int second = 0; second < 3_600; second++, millis += 999)
            commit(Attempt.first(new TransactionId(millis, CLIENT + second)));

        Bytes groups = shard.rows().layout().section(StoreKeys.GROUPED_COMMITS);
        assertThat(new RecordSection(store, groups).storedWithPrefix(Bytes.EMPTY))
                .hasSizeBetween(600, 721);
        assertThat(wholeState().section(StoreKeys.GROUPED_COMMITS)).hasSize(600);
        assertThat(wholeState().section(StoreKeys.OUTCOMES)).as("markers").hasSize(360);
        TransactionOutcomes outcomes = shard.transactions().outcomes();
        assertThat(outcomes.estimatedBytes(shard.appliedStamp())).isBetween(20_000L, 60_000L);
        assertThat(outcomes.estimatedBytes(shard.appliedStamp().plusMillis(400 * MINUTE))).isZero();
    }

    private FrozenState wholeState() {
        return shard.storedState(Integer.MAX_VALUE).orElseThrow();
    }

    private void restartAfter(long pauseMillis) {
        millis += pauseMillis;
        shard = open(shard.shard());
    }

    private ShardStore open(ShardId id) {
        return ShardStore.open(store, id, ShardFixtures.REPLICA, ShardFixtures.rows())
                .orElseThrow();
    }

    private ErrorCode settle(Attempt attempt) {
        return ((TransactionResult.Aborted)
                        apply(
                                new TransactionCommand.Abort(
                                        TAG, Attempt.all(attempt.transaction()), REASON)))
                .code();
    }

    private Result commit(Attempt attempt) {
        return apply(
                new TransactionCommand.Commit(
                        TAG,
                        attempt,
                        ReadWriteSet.EMPTY,
                        List.of(),
                        HybridTime.ZERO,
                        Optional.empty(),
                        Optional.empty(),
                        true));
    }

    private Result apply(Command command) {
        NodeOutcome outcome =
                shard.apply(shard.appliedIndex() + 1, 1, HybridTime.ofMillis(++millis), command);
        ShardFixtures.write(store, shard);
        return ((Outcome.Done) outcome).result();
    }
}
