package io.capstan.storage.shard;

import static io.capstan.core.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Query;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A reader gets each change once and in order, in bounded steps, from memory and from the store.
final class ShardChangesTest {
    private final MemoryStore store = new MemoryStore();
    private final ShardStore shard = ShardFixtures.create(store, Partitioning.RANGE);
    private final List<ShardChanges.Step> steps = new ArrayList<>();

    private void write(long stamp, List<Mutation> writes) {
        long index = shard.appliedIndex() + 1;
        RequestTag tag = ShardFixtures.tag(1, index, index, Long.MAX_VALUE);
        shard.apply(
                index,
                1,
                new HybridTime(stamp),
                new Command.ConditionalWrite(tag, List.of(), writes));
        ShardFixtures.write(store, shard);
    }

    private static List<Mutation> puts(int count) {
        return IntStream.range(0, count)
                .<Mutation>mapToObj(i -> new Mutation.Put(utf8("k" + i), utf8("v")))
                .toList();
    }

    private List<FeedChange> changesAfter(long time, int maxBytes) {
        List<FeedSpan> spans = List.of(FeedSpan.completeUntil(KeyRange.ALL, new HybridTime(time)));
        do {
            FeedPoll poll = new FeedPoll(KeyRange.ALL, spans, true, maxBytes, 0);
            steps.add(shard.rows().changes().read(poll, spans, shard.appliedStamp()));
            spans = steps.getLast().spans();
        } while (steps.getLast().hasMore());
        return steps.stream().flatMap(step -> step.changes().stream()).toList();
    }

    @Test
    void aRowWithMoreChangesThanAPageComesOldestFirst() {
        for (long i = 1; i <= 1_000; i++) write(i * i, puts(1));
        assertThat(changesAfter(1, Query.MAX_BYTES))
                .hasSize(999)
                .extracting(FeedChange::time)
                .isSorted();
        assertThat(steps)
                .allMatch(step -> step.changes().size() <= 256 && step.spans().size() <= 3);
    }

    @Test
    void aTransactionLargerThanAPageIsNotReadAgainForEachPage() {
        shard.rows().changes().keepRecent(1 << 20);
        write(5, puts(1_000));
        assertThat(changesAfter(1, 400)).hasSize(1_000).doesNotHaveDuplicates();
        assertThat(steps).allMatch(step -> step.examined() < 20 && step.spans().size() <= 2);
    }

    @Test
    void theRecentChangesHaveOnlyTheLastWriteOfACommandToAKey() {
        shard.rows().changes().keepRecent(1 << 20);
        write(
                5,
                List.of(
                        new Mutation.Put(utf8("b"), utf8("1")),
                        new Mutation.Put(utf8("a"), utf8("1")),
                        new Mutation.Delete(utf8("b"))));
        assertThat(changesAfter(1, 1))
                .extracting(FeedChange::isDeletion)
                .containsExactly(false, true);
    }

    @Test
    void aPassOverManyUnchangedRowsTakesSeveralSteps() {
        write(1, puts(5_000));
        write(2, List.of(new Mutation.Delete(utf8("k999"))));
        assertThat(changesAfter(1, Query.MAX_BYTES))
                .singleElement()
                .matches(FeedChange::isDeletion);
        assertThat(steps).hasSize(3);
    }

    @Test
    void anExpiryIsNoChangeAndLeavesNoPreviousRow() {
        Expiry expiry = new Expiry.At(new HybridTime(5));
        write(2, List.of(new Mutation.Put(utf8("k0"), utf8("v"), Bytes.EMPTY, expiry)));
        write(9, puts(1));
        List<FeedChange> changes = changesAfter(1, Query.MAX_BYTES);
        assertThat(changes).hasSize(2).allMatch(change -> change.previous().isEmpty());
        assertThat(changes.getFirst().row().orElseThrow().expiry()).isEqualTo(new HybridTime(5));
    }
}
