package io.capstan.core.feed;

import static io.capstan.core.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.Outcome;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class FeedFollowerTest {
    private static final ClusterId CLUSTER = new ClusterId(7);
    private static final TableEntry TABLE =
            new TableEntry(new TableId(2), "t", TablePolicy.DEFAULT);
    private static final HybridTime START = new HybridTime(10);
    private static final long SECOND = 1_000_000_000L;

    private final FeedFollower follower =
            new FeedFollower(CLUSTER, TABLE, FeedOptions.DEFAULT.withStartTime(START));
    private long now;

    private List<FeedFollower.NumberedPoll> polls() {
        now += SECOND;
        return follower.duePolls(now);
    }

    private void answer(
            FeedFollower.NumberedPoll poll, Bytes shardEnd, long time, FeedChange... changes) {
        List<FeedSpan> spans =
                FeedSpans.upTo(poll.poll().spans(), shardEnd).stream()
                        .map(span -> span.withTime(new HybridTime(time)))
                        .toList();
        FeedPage page = new FeedPage(List.of(changes), spans, shardEnd, List.of(), false);
        follower.answered(
                poll.number(),
                new Outcome.Done(page, new ShardId(2), ReadPosition.atIndex(1, START), START),
                now);
    }

    @Test
    void aReaderThatTakesNothingIsSentNothingMore() {
        FeedCursor before = follower.cursor();
        answer(
                polls().getFirst(),
                Bytes.EMPTY,
                20,
                FeedChange.written(utf8("k"), new HybridTime(15), Optional.empty()));
        assertThat(polls()).isEmpty();
        assertThat(follower.cursor()).isEqualTo(before);
        assertThat(follower.take().orElseThrow().resolved()).contains(new HybridTime(20));
        assertThat(polls()).hasSize(1);
    }

    @Test
    void aFeedOpensAlthoughTheFirstOfSeveralShardsAnswersWithChanges() {
        answer(
                polls().getFirst(),
                utf8("m"),
                20,
                FeedChange.written(utf8("k"), new HybridTime(15), Optional.empty()));
        assertThat(follower.isOpen()).isFalse();
        answer(polls().getFirst(), Bytes.EMPTY, 20);
        assertThat(follower.isOpen()).isTrue();
    }

    @Test
    void aSplitGivesTwoPollsAndAMergeOneAgain() {
        answer(polls().getFirst(), utf8("m"), 10);
        List<FeedFollower.NumberedPoll> halves = polls();
        assertThat(halves).hasSize(2);
        for (FeedFollower.NumberedPoll half : halves) answer(half, Bytes.EMPTY, 20);
        assertThat(polls())
                .singleElement()
                .matches(poll -> poll.poll().range().equals(KeyRange.ALL));
    }

    @Test
    void aStoredCursorKeepsItsMeaning() {
        assertThat(follower.cursor())
                .hasToString("AQAAAAAAAAAHAAAAAAAAAAIAAAAAAAAAAAAKAQAAAAAAAAAAAAoAAAGc2pk");
        assertThat(FeedCursor.parse(follower.cursor() + "\n")).isEqualTo(follower.cursor());
    }

    @Test
    void aCursorThatWasCutOffIsRefused() {
        String text = follower.cursor().toString();
        for (int length = 0; length < text.length(); length++) {
            String start = text.substring(0, length);
            assertThatThrownBy(() -> FeedCursor.parse(start))
                    .hasMessageContaining("the cursor is invalid");
        }
    }

    @Test
    void aCursorContinuesNoOtherTableOrCluster() {
        FeedOptions resumed = FeedOptions.DEFAULT.withCursor(follower.cursor());
        TableEntry successor = new TableEntry(new TableId(3), "t", TablePolicy.DEFAULT);
        assertThat(new FeedFollower(CLUSTER, successor, resumed).failure()).isPresent();
        assertThat(new FeedFollower(new ClusterId(8), TABLE, resumed).failure()).isPresent();
        assertThat(new FeedFollower(CLUSTER, TABLE, resumed).failure()).isEmpty();
    }
}
