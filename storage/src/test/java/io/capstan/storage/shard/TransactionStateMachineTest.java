package io.capstan.storage.shard;

import static io.capstan.core.Bytes.utf8;
import static io.capstan.storage.shard.ShardFixtures.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ShardId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult.Aborted;
import io.capstan.core.request.TransactionResult.Blocked;
import io.capstan.core.request.TransactionResult.Committed;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The rules of commits that depend on long times, restarts or a precise order.
class TransactionStateMachineTest {
    private static final RequestTag TAG = ShardFixtures.tag(1, 1, 1, Long.MAX_VALUE);
    private static final ShardId OTHER = new ShardId(99);
    private static final Attempt OLDER = attempt(1);
    private static final Attempt YOUNGER = attempt(2);
    private static final Aborted REASON = new Aborted(ErrorCode.COMMIT_INTERRUPTED, "too slow");

    private final MemoryStore store = new MemoryStore();
    private ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE);
    private long millis = 100;

    @Test
    void aYoungerTransactionGivesWayAndAnOlderOneWaits() {
        prepare(OLDER, "a");
        prepare(YOUNGER, "b");
        assertThat(apply(new TransactionCommand.Prepare(TAG, OLDER, 1, OTHER, writes("b"))))
                .isEqualTo(new Blocked(YOUNGER));
        assertThat(commit(YOUNGER, "a", List.of(OTHER))).isInstanceOf(Aborted.class);
    }

    @Test
    void aBlockedWriteTakesEffectWhenItIsProposedAgain() {
        prepare(OLDER, "a");
        restart();
        Command put = ShardFixtures.put(TAG, "a", "plain");
        assertThat(apply(put)).isEqualTo(new Blocked(OLDER));
        apply(new TransactionCommand.Finish(TAG, OLDER, Optional.empty()));
        assertThat(apply(put)).isEqualTo(Result.WRITTEN);
    }

    @Test
    void aLateCopyOfAPrepareReservesNothing() {
        prepare(OLDER, "a");
        apply(new TransactionCommand.Finish(TAG, OLDER, Optional.of(HybridTime.ofMillis(millis))));
        restart();
        assertThat(prepare(OLDER, "a")).isInstanceOf(Committed.class);
        assertThat(shard.transactions().prepared().isEmpty()).isTrue();
    }

    @Test
    void anAbortStandsAfterItHasLeftTheMemory() {
        apply(new TransactionCommand.Abort(TAG, OLDER, REASON));
        for (int start = 10; start < 3_000; start++) commit(attempt(start), "other", List.of());
        ShardFixtures.write(store, shard);
        assertThat(commit(OLDER, "a", List.of())).isEqualTo(REASON);
        assertThat(value(shard, "a")).isEqualTo("-");
        assertThat(commit(OLDER.next(), "a", List.of())).isInstanceOf(Committed.class);
    }

    @Test
    void aCommitIsKnownBeyondTheRetentionUntilAllShardsHaveFinished() {
        Result committed = commit(OLDER, "a", List.of(OTHER));
        restart();
        millis += 2 * TransactionLimits.OUTCOME_RETENTION.toMillis();
        commit(attempt(millis), "b", List.of());
        restart();
        assertThat(apply(new TransactionCommand.Abort(TAG, OLDER, REASON))).isEqualTo(committed);
        apply(new TransactionCommand.Complete(TAG, List.of(OLDER.transaction())));
        assertThat(commit(OLDER, "a", List.of()))
                .isInstanceOfSatisfying(
                        Aborted.class,
                        aborted -> assertThat(aborted.code()).isEqualTo(ErrorCode.FORGOTTEN));
    }

    private Result prepare(Attempt attempt, String key) {
        return apply(new TransactionCommand.Prepare(TAG, attempt, 0, OTHER, writes(key)));
    }

    private Result commit(Attempt attempt, String key, List<ShardId> participants) {
        return apply(
                new TransactionCommand.Commit(
                        TAG, attempt, writes(key), participants, HybridTime.ZERO));
    }

    private Result apply(Command command) {
        return ((Outcome.Done)
                        shard.apply(
                                shard.appliedIndex() + 1,
                                1,
                                HybridTime.ofMillis(++millis),
                                command))
                .result();
    }

    private void restart() {
        ShardFixtures.write(store, shard);
        shard =
                ShardStore.open(
                                store,
                                ShardFixtures.SHARD,
                                ShardFixtures.REPLICA,
                                ShardFixtures.rows())
                        .orElseThrow();
    }

    private static ReadWriteSet writes(String key) {
        return new ReadWriteSet(
                List.of(), List.of(), List.of(new Mutation.Put(utf8(key), utf8("v"))));
    }

    private static Attempt attempt(long startMillis) {
        return Attempt.first(new TransactionId(startMillis, 7));
    }
}
