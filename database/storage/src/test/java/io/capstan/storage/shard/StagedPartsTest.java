package io.capstan.storage.shard;

import static io.capstan.core.Bytes.utf8;
import static io.capstan.storage.shard.ShardFixtures.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult.Aborted;
import io.capstan.core.request.TransactionResult.Blocked;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.NumberRanges;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.Staging;
import io.capstan.core.transaction.TransactionId;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The rules of staged parts that the simulator's SQL meets seldom or not at all.
class StagedPartsTest {
    private static final RequestTag TAG = ShardFixtures.tag(1, 1, 1, Long.MAX_VALUE);

    private final MemoryStore store = new MemoryStore();
    private ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE);
    private long millis = 100;
    private Attempt large = Attempt.first(new TransactionId(1, 7));

    @Test
    void allRowsShowWhenOnlyTheFirstIsMoved() {
        apply(put("c", "old"));
        stage(2, "a", "b", "c");
        assertThat(value(shard, "c")).isEqualTo("old");
        HybridTime time = commit(NumberRanges.NONE);
        assertThat(value(shard, "c")).isEqualTo("v2");
        restart();
        assertThat(rowsAt(time)).containsExactly("a=v2", "b=v2", "c=v2");
        assertThat(rowsAt(time.previous())).containsExactly("c=old");
    }

    @Test
    void twoCommittedPartsShowTogetherWhileTheirRowsAreMoved() {
        stage(2, "a", "b", "c");
        commit(NumberRanges.NONE);
        large = Attempt.first(new TransactionId(2, 7));
        stage(3, "d", "e", "f");
        HybridTime time = commit(NumberRanges.NONE);
        assertThat(value(shard, "c")).isEqualTo("v2");
        assertThat(value(shard, "f")).isEqualTo("v3");
        assertThat(rowsAt(time)).containsExactly("a=v2", "b=v2", "c=v2", "d=v3", "e=v3", "f=v3");
    }

    @Test
    void theLatestWriteThatIsNotUndoneCountsInAnyOrder() {
        stage(4, "a", "b");
        stage(3, "a");
        stage(2, "a");
        HybridTime time = commit(NumberRanges.NONE.with(4, 5));
        assertThat(rowsAt(time)).containsExactly("a=v3");
        finishAll(time);
        assertThat(rowsAt(time)).containsExactly("a=v3");
        assertThat(shard.rows().records(StoreKeys.STAGED_ROWS).storedWithPrefix(Bytes.EMPTY))
                .isEmpty();
    }

    @Test
    void aFeedGetsEachRowOnceWhileTheyAreMoved() {
        shard.rows().changes().keepRecent(1 << 20);
        stage(2, "a", "b", "c");
        HybridTime time = commit(NumberRanges.NONE);
        List<FeedSpan> spans = List.of(FeedSpan.completeUntil(KeyRange.ALL, time.previous()));
        FeedPoll poll = new FeedPoll(KeyRange.ALL, spans, true, Query.MAX_BYTES, 0);
        assertThat(shard.rows().changes().read(poll, spans, time).changes())
                .extracting(FeedChange::time)
                .containsExactly(time, time, time);
    }

    @Test
    void aFeedWaitsOnlyForASealedPart() {
        stage(2, "a");
        assertThat(resolved()).isEqualTo(HybridTime.MAX);
        seal(NumberRanges.NONE);
        assertThat(resolved()).isEqualTo(shard.appliedStamp().previous());
    }

    @Test
    void aLaterDeletionIsNotCollectedBeforeItsRowIsMoved() {
        stage(2, "a", "b");
        HybridTime time = commit(NumberRanges.NONE);
        apply(ShardFixtures.delete(nextTag(), "b"));
        KvBatch batch = new KvBatch();
        shard.rows().garbageCollector(VectorClock.EMPTY).runStep(HybridTime.MAX, 100, batch);
        store.write(batch);
        finishAll(time);
        assertThat(rowsAt(shard.appliedStamp())).containsExactly("a=v2");
    }

    @Test
    void aPlainWriteWaitsOnlyForItsOwnRow() {
        stage(2, "keys-a", "keys-c");
        restart();
        assertThat(apply(put("keys-b", "plain"))).isEqualTo(Result.WRITTEN);
        assertThat(apply(put("keys-c", "plain"))).isEqualTo(new Blocked(large));
    }

    @Test
    void anAbortLeavesNothingForALateStep() {
        stage(2, "a");
        apply(new TransactionCommand.Finish(TAG, large, Optional.empty()));
        assertThat(stage(2, "a")).isInstanceOf(Aborted.class);
        assertThat(shard.transactions().prepared().isEmpty()).isTrue();
        assertThat(shard.rows().records(StoreKeys.STAGED_ROWS).storedWithPrefix(Bytes.EMPTY))
                .isEmpty();
    }

    @Test
    void aPageOfAnEarlierTimeEndsAmongManyNewRows() {
        stage(2, IntStream.range(0, 21_000).mapToObj(i -> "k" + i).toArray(String[]::new));
        HybridTime time = commit(NumberRanges.NONE);
        TransactionReader.ScannedPage page =
                shard.readerAt(time.previous())
                        .scan(new RowsToRead.Page(KeyRange.ALL, Bytes.EMPTY, 10), Bytes.EMPTY);
        assertThat(page.rows()).isEmpty();
        assertThat(page.read().routingKeys().until().isEmpty()).isFalse();
    }

    @Test
    void aWalkFindsTheSameRowsAsLookups() {
        for (int i = 0; i < 300; i += 1 + i % 3) apply(put("k" + (1_000 + i), "v"));
        TransactionReader reader = shard.readerAt(shard.appliedStamp());
        try (TransactionReader.RowGetter walk = reader.getter(1_000)) {
            for (int i = 0; i < 1_000; i++) {
                Bytes key = utf8("k" + (1_000 + (i + i / 50 * 70) % 320));
                assertThat(walk.get(key)).isEqualTo(reader.get(key));
            }
        }
    }

    @Test
    void itsRecordsKeepTheirBytes() {
        stage(2, "a");
        seal(NumberRanges.NONE.with(3, 4));
        assertThat(Stream.of(StoreKeys.STAGED_PARTS, StoreKeys.STAGED_ROWS).map(this::onlyRecord))
                .containsExactly(
                        "7100000000000000010000000000000007 0100000000000000070101016102610000000102010203040000000000660000000000000000000000",
                        "7a0000000000000001000000000000000777610001fffffffffffffffd 0100027632");
    }

    private String onlyRecord(byte kind) {
        Bytes section = shard.rows().layout().section(kind);
        try (KvStore.Cursor cursor = store.latest().scan(section, section.prefixEnd())) {
            assertThat(cursor.next()).isTrue();
            return cursor.key().slice(StoreKeys.SPACE, cursor.key().length()).hex()
                    + " "
                    + cursor.value().hex();
        }
    }

    private Result stage(long number, String... keys) {
        List<Mutation> writes =
                Stream.of(keys)
                        .<Mutation>map(key -> new Mutation.Put(utf8(key), utf8("v" + number)))
                        .toList();
        return step(
                new ReadWriteSet(List.of(), List.of(), writes),
                new Staging.Add(Collections.nCopies(keys.length, number)));
    }

    private void seal(NumberRanges undone) {
        step(ReadWriteSet.EMPTY, new Staging.Seal(undone, 1));
    }

    private Result step(ReadWriteSet rows, Staging staging) {
        return apply(new TransactionCommand.Stage(TAG, large, ShardFixtures.SHARD, rows, staging));
    }

    /// Moves the first row.
    private HybridTime commit(NumberRanges undone) {
        seal(undone);
        HybridTime time = HybridTime.ofMillis(++millis);
        apply(new TransactionCommand.Finish(TAG, large, Optional.of(time)));
        return time;
    }

    private void finishAll(HybridTime time) {
        while (shard.transactions().prepared().contains(large))
            apply(new TransactionCommand.Finish(TAG, large, Optional.of(time)));
    }

    private HybridTime resolved() {
        return shard.transactions().staged().lookups().resolved(KeyRange.ALL, HybridTime.MAX);
    }

    private List<String> rowsAt(HybridTime time) {
        return shard
                .readerAt(time)
                .scan(new RowsToRead.Page(KeyRange.ALL, Bytes.EMPTY, 10), Bytes.EMPTY)
                .rows()
                .stream()
                .map(row -> row.key().utf8() + "=" + row.value().utf8())
                .toList();
    }

    private Command put(String key, String value) {
        return ShardFixtures.put(nextTag(), key, value);
    }

    private RequestTag nextTag() {
        return ShardFixtures.tag(2, millis, millis, Long.MAX_VALUE);
    }

    private Result apply(Command command) {
        NodeOutcome outcome =
                shard.apply(shard.appliedIndex() + 1, 1, HybridTime.ofMillis(++millis), command);
        ShardFixtures.write(store, shard);
        return ((Outcome.Done) outcome).result();
    }

    private void restart() {
        shard =
                ShardStore.open(
                                store,
                                ShardFixtures.SHARD,
                                ShardFixtures.REPLICA,
                                ShardFixtures.rows())
                        .orElseThrow();
    }
}
