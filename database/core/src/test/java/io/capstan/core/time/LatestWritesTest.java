package io.capstan.core.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.wire.LatestWritesCodec;
import org.junit.jupiter.api.Test;

class LatestWritesTest {
    private static LatestWrites write(long shard, long replica, long time) {
        return LatestWrites.of(new ShardId(shard), new ReplicaId(replica), new HybridTime(time));
    }

    @Test
    void aMergeKeepsTheLatestWriteOfEachReplicaAndShard() {
        LatestWrites one = write(4, 1, 10).merge(write(5, 1, 30));
        LatestWrites other = write(4, 1, 20).merge(write(4, -2, 5));
        LatestWrites both = one.merge(other);

        assertThat(both).isEqualTo(other.merge(one)).isEqualTo(other.merge(write(5, 1, 30)));
        assertThat(both.minus(one)).isEqualTo(other);
        assertThat(LatestWritesCodec.INSTANCE.decode(LatestWritesCodec.INSTANCE.encode(both)))
                .isEqualTo(both);
    }

    @Test
    void beyondTheLimitATimeStandsForTheOldestWrites() {
        LatestWrites all = LatestWrites.NONE;
        for (int i = 1; i <= LatestWrites.MAX_ENTRIES + 2; i++) all = all.merge(write(i, 1, i));

        assertThat(all.size()).isEqualTo(LatestWrites.MAX_ENTRIES);
        assertThat(all.untracked()).isEqualTo(new HybridTime(2));
    }
}
