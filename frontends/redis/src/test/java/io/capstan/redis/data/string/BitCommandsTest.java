package io.capstan.redis.data.string;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.redis.TestDatabase;
import org.junit.jupiter.api.Test;

class BitCommandsTest {
    private final TestDatabase redis = new TestDatabase();

    @Test
    void theLongestStringStoresOnlyTheChunksThatWereWritten() {
        assertThat(redis.run("setbit k 4294967295 1")).isEqualTo("0");
        redis.run("setbit k 1000000 1");
        assertThat(redis.run("bitcount k")).isEqualTo("2");
        assertThat(redis.run("bitpos k 1 1000001 -1 bit")).isEqualTo("4294967295");
        assertThat(redis.run("bitpos k 0 1000000 -1 bit")).isEqualTo("1000001");
        assertThat(redis.run("bitop or copy k absent")).isEqualTo("536870912");
        assertThat(redis.run("bitcount copy 1 -2 bit")).isEqualTo("1");
    }

    @Test
    void zerosFollowAStringUnlessTheRangeHasAnEnd() {
        redis.run("bitfield k set i16 0 -1");
        assertThat(redis.run("bitpos k 0")).isEqualTo("16");
        assertThat(redis.run("bitpos k 0 0 -1")).isEqualTo("-1");
    }

    @Test
    void aShorterSourceCountsAsFilledWithZeros() {
        redis.run("set a abc");
        redis.run("set b c");
        assertThat(redis.run("bitop and a a b")).isEqualTo("3");
        assertThat(redis.run("get a")).isEqualTo("a\0\0");
        redis.run("bitop not a a");
        assertThat(redis.run("bitcount a")).isEqualTo("21");
    }

    @Test
    void fieldsWrapSaturateOrFail() {
        assertThat(
                        redis.run(
                                "bitfield k incrby i5 3 17 overflow sat incrby i5 3 -9 overflow fail incrby i5 3 -1 set u2 #9 3 get u2 18"))
                .isEqualTo("[-15, -16, nil, 0, 3]");
    }

    @Test
    void theCommonSubsequenceComesWithItsPlaces() {
        redis.run("mset a capstan b captain");
        assertThat(redis.run("lcs a b")).isEqualTo("captan");
        assertThat(redis.run("lcs a b idx minmatchlen 2"))
                .isEqualTo("[matches, [[[4, 5], [3, 4]], [[0, 2], [0, 2]]], len, 6]");
    }
}
