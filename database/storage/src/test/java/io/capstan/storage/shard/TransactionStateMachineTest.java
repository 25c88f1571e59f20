package io.capstan.storage.shard;

import static io.capstan.core.Bytes.utf8;
import static io.capstan.storage.shard.ShardFixtures.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.field.Field;
import io.capstan.core.field.Fields;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"5, 0", "6, 1"})
    void commitsOfOneMillisecondShareARecordOnceTheVersionAllowsIt(int version, int groups) {
        List<Attempt> attempts = List.of(attempt(100, 1), attempt(99, 2), attempt(100, 3));
        List<Result> results = attempts.stream().map(each -> commit(each, "a", List.of())).toList();
        ShardFixtures.write(store, shard, () -> version);
        restart();
        assertThat(stored(StoreKeys.GROUPED_COMMITS)).hasSize(groups);
        assertThat(stored(StoreKeys.OUTCOMES)).hasSize(3 - 2 * groups);
        assertThat(attempts).map(each -> commit(each, "b", List.of())).isEqualTo(results);
        assertThat(value(shard, "b")).isEqualTo("-");
        commit(attempt(100, 4), "b", List.of());
        assertThat(value(shard, "b")).isEqualTo("v");
    }

    @Test
    void theBytesOfAGroupNeverChange() {
        commit(attempt(100, 1), "a", List.of());
        commit(attempt(100, -1).next(), "a", List.of());
        restart();
        assertThat(stored(StoreKeys.GROUPED_COMMITS))
                .map(Bytes::hex)
                .containsExactly(
                        "02"
                                + "0000000000000001"
                                + "01"
                                + "0000000000650000"
                                + "ffffffffffffffff"
                                + "02"
                                + "0000000000660000");
    }

    @Test
    void aCommitInAGroupOverridesTheAbortOfAnEarlierAttempt() {
        apply(new TransactionCommand.Abort(TAG, OLDER, REASON));
        Result committed = commit(OLDER.next(), "a", List.of());
        commit(attempt(1, 8), "a", List.of());
        restart();
        assertThat(
                        apply(
                                new TransactionCommand.Abort(
                                        TAG, Attempt.all(OLDER.transaction()), REASON)))
                .isEqualTo(committed);
    }

    @Test
    void outcomesOfTransactionsThatBeganAheadOfTheLogSurviveARestart() {
        apply(new TransactionCommand.Abort(TAG, attempt(500), REASON));
        Result committed = commit(attempt(900, 1), "a", List.of());
        commit(attempt(900, 2), "a", List.of());
        restart();
        assertThat(commit(attempt(500), "a", List.of())).isEqualTo(REASON);
        assertThat(commit(attempt(900, 1), "a", List.of())).isEqualTo(committed);
    }

    @Test
    void groupsHoldNoLongTransactionsAndAreDeletedAfterTheRetention() {
        commit(attempt(100, 1), "a", List.of());
        commit(attempt(100, 2), "a", List.of());
        millis += GroupedCommits.MAX_DURATION_MILLIS;
        commit(attempt(100, 3), "a", List.of());
        restart();
        assertThat(stored(StoreKeys.OUTCOMES)).hasSize(1);
        assertThat(stored(StoreKeys.GROUPED_COMMITS)).hasSize(1);
        millis += 2 * TransactionLimits.OUTCOME_RETENTION.toMillis();
        commit(attempt(millis), "a", List.of());
        restart();
        assertThat(stored(StoreKeys.GROUPED_COMMITS)).isEmpty();
    }

    @Test
    void aPreparedPartKeepsItsFieldsAlsoThoseOfLaterReleases() {
        ReadWriteSet rows = writes("a").withFields(Fields.NONE.with(Field.ofText(99), "later"));
        apply(new TransactionCommand.Prepare(TAG, OLDER, 0, OTHER, rows));
        restart();
        assertThat(shard.transactions().prepared().of(OLDER))
                .map(PreparedPart::rows)
                .containsExactly(rows);
    }

    @Test
    void theClosingOfAShardIsKeptInTheFormOfItsEntry() {
        apply(TransactionCommand.Prepare.ofDrop(TAG, OLDER));
        apply(new TransactionCommand.Prepare(TAG, YOUNGER, 0, ShardId.SYSTEM, ReadWriteSet.EMPTY));
        restart();
        PreparedPart own = shard.transactions().prepared().of(OLDER).getFirst();
        PreparedPart released = shard.transactions().prepared().of(YOUNGER).getFirst();
        assertThat(List.of(own, released)).allMatch(PreparedPart::isOfDrop);
        assertThat(own.encode().hex()).endsWith("000000" + "010200");
        assertThat(released.encode().length()).isEqualTo(own.encode().length() - 3);
    }

    private List<Bytes> stored(byte section) {
        return shard.rows().records(section).storedWithPrefix(Bytes.EMPTY);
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
        return attempt(startMillis, 7);
    }

    private static Attempt attempt(long startMillis, long nonce) {
        return Attempt.first(new TransactionId(startMillis, nonce));
    }
}
