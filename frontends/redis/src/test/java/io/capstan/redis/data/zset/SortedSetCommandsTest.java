package io.capstan.redis.data.zset;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.redis.TestDatabase;
import org.junit.jupiter.api.Test;

class SortedSetCommandsTest {
    private final TestDatabase db = new TestDatabase();

    @Test
    void minusZeroEqualsZero() {
        db.run("zadd z 0 a -0 b 0 c -1e-300 d");
        assertThat(db.run("zrange z -0 0 byscore")).isEqualTo("[a, b, c]");
        assertThat(db.run("zcount z (-0 +inf")).isEqualTo("0");
    }

    @Test
    void aSumThatIsNoNumberChangesNothing() {
        db.run("zadd z inf a");
        assertThat(db.run("zincrby z -inf a")).contains("NaN");
        assertThat(db.run("zscore z a")).isEqualTo("inf");
    }

    @Test
    void membersThatAscendWithTheirScoresHaveRanges() {
        db.run("zadd z 1 a 2 b 3 c 4 d");
        assertThat(db.run("zrangebylex z (a [c")).isEqualTo("[b, c]");
    }

    @Test
    void aDestinationMayBeAnInput() {
        db.run("zadd z 1 a 2 b");
        db.run("sadd s b c");
        assertThat(db.run("zunionstore z 2 z s weights 1 10")).isEqualTo("3");
        assertThat(db.run("zrange z 0 -1 withscores")).isEqualTo("[a, 1, c, 10, b, 12]");
    }
}
