package io.capstan.core.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SessionTokenTest {
    @Test
    void seenIsTheNewestTimeOfAllAnswers() {
        Randomness random = new Randomness(1);
        SessionToken token = SessionToken.NONE;
        HybridTime newest = HybridTime.ZERO;
        TreeMap<ShardId, Long> furthest = new TreeMap<>();
        for (int i = 0; i < 5_000; i++) {
            ShardId shard = new ShardId(1 + random.below(100));
            long index = random.below(1_000L);
            HybridTime stamp = new HybridTime(random.below(1_000_000L));
            token = token.advance(shard, ReadPosition.atIndex(index, stamp), stamp);
            newest = HybridTime.max(newest, stamp);
            furthest.merge(shard, index, Math::max);
            assertThat(token.seen()).isEqualTo(newest);
            assertThat(token.positions()).hasSizeLessThanOrEqualTo(SessionToken.MAX_POSITIONS);
            token.positions()
                    .forEach((known, at) ->
                            assertThat(at.position().index())
                                    .isLessThanOrEqualTo(furthest.getOrDefault(known, 0L)));
        }
    }

    @Test
    void anOlderAnswerDoesNotMoveTheTokenBack() {
        ShardId shard = new ShardId(7);
        HybridTime earlier = new HybridTime(40);
        HybridTime later = new HybridTime(90);
        SessionToken token =
                SessionToken.NONE.advance(shard, ReadPosition.atIndex(9, later), later);
        assertThat(token.advance(shard, ReadPosition.atIndex(4, earlier), earlier))
                .isEqualTo(token);
    }

    @Test
    void onlyATokenThatHasSeenNothingIsNone() {
        assertThat(SessionToken.NONE.isNone()).isTrue();
        assertThat(at(1, 0, HybridTime.ZERO).isNone()).isFalse();
    }

    private static ReadPosition causalPast(long shard, HybridTime time) {
        LatestWrites write = LatestWrites.of(new ShardId(shard), new ReplicaId(1), time);
        return new ReadPosition(new Position.CausalPast(write, LatestWrites.NONE), time);
    }

    @Test
    void aCausalPastIsNeverDropped() {
        HybridTime time = new HybridTime(5);
        SessionToken token = SessionToken.NONE.advance(new ShardId(2), causalPast(2, time), time);
        for (int shard = 3; shard < 100; shard++) token = token.merge(at(shard, 1, time));
        assertThat(token.positions()).containsEntry(new ShardId(2), causalPast(2, time));
    }

    @Test
    void theTimeOfAnOlderClientJoinsACausalPast() {
        ReadPosition older = new ReadPosition(Position.CausalPast.STAND_IN, new HybridTime(9));
        ReadPosition newer = causalPast(2, new HybridTime(5));
        assertThat(older.max(newer)).isEqualTo(newer.max(older));
        LatestWrites seen = ((Position.CausalPast) older.max(newer).position()).seen();
        assertThat(seen.size()).isEqualTo(1);
        assertThat(seen.untracked()).isEqualTo(older.time());
    }

    private static SessionToken at(long shard, long index, HybridTime time) {
        return SessionToken.NONE.advance(
                new ShardId(shard), ReadPosition.atIndex(index, time), time);
    }

    /// The time of a state covers everything in it, including the absence of rows.
    @Test
    void aDroppedPositionIsReplacedByItsTime() {
        SessionToken token = SessionToken.NONE;
        for (int shard = 1; shard <= SessionToken.MAX_POSITIONS; shard++)
            token =
                    token.advance(
                            new ShardId(shard),
                            ReadPosition.atIndex(1, new HybridTime(1_000 + shard)),
                            HybridTime.ZERO);
        assertThat(token.dropped()).isEqualTo(HybridTime.ZERO);
        assertThat(token.seen()).isEqualTo(HybridTime.ZERO);
        SessionToken full =
                token.advance(
                        new ShardId(900),
                        ReadPosition.atIndex(1, new HybridTime(5)),
                        new HybridTime(6));
        assertThat(full.positions()).doesNotContainKey(new ShardId(1));
        assertThat(full.dropped()).isEqualTo(new HybridTime(1_001));
        assertThat(full.seen()).isEqualTo(new HybridTime(1_001));
    }

    @Test
    void aShardWithTooManyWritersIsReplacedByItsTime() {
        ShardId shard = new ShardId(3);
        SessionToken token = SessionToken.NONE;
        for (int epoch = 1; epoch <= SessionToken.MAX_WRITERS + 1; epoch++)
            token = token.advance(shard, events(epoch), HybridTime.ZERO);
        assertThat(token.positions()).isEmpty();
        assertThat(token.dropped()).isEqualTo(new HybridTime(SessionToken.MAX_WRITERS + 1));
    }

    private static ReadPosition events(long epoch) {
        WriterIncarnation origin = new WriterIncarnation(new ReplicaId(1), epoch);
        VectorClock seen = VectorClock.EMPTY.increment(origin);
        return new ReadPosition(new Position.SeenEvents(seen), new HybridTime(epoch));
    }
}
