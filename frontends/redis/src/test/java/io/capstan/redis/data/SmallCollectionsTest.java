package io.capstan.redis.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.redis.TestDatabase;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SmallCollectionsTest {
    private final TestDatabase db = new TestDatabase();

    private static String numbers(int count, String format) {
        return IntStream.range(0, count)
                .mapToObj(format::formatted)
                .collect(Collectors.joining(" "));
    }

    @Test
    void aFieldKeepsItsPlaceUntilItIsDeleted() {
        db.run("hset h c 1 a 2 b 3");
        db.run("hset h c 4");
        db.run("hdel h a");
        db.run("hset h a 5");
        assertThat(db.run("hgetall h")).isEqualTo("[c, 4, b, 3, a, 5]");
    }

    @Test
    void integersAscendUntilAnotherMemberArrives() {
        db.run("sadd s 10 -3 2");
        assertThat(db.run("smembers s")).isEqualTo("[-3, 2, 10]");
        db.run("sadd s b 1 a");
        assertThat(db.run("smembers s")).isEqualTo("[-3, 2, 10, b, 1, a]");
    }

    @Test
    void oneScanReturnsASmallCollectionWhole() {
        db.run("sadd s " + numbers(512, "%d"));
        assertThat(db.run("sscan s 0 count 1")).startsWith("[0, [0, 1, 2, ").endsWith(" 511]]");
        db.run("sadd s 512");
        assertThat(db.run("sscan s 0 count 1")).doesNotStartWith("[0, ");
    }

    @Test
    void theEncodingFollowsFromSizeAndContents() {
        db.run("sadd integers " + numbers(512, "%d"));
        db.run("sadd few " + numbers(128, "m%d"));
        db.run("sadd many " + numbers(129, "m%d"));
        db.run("hset wide f " + "x".repeat(65));
        db.run("zadd scored " + numbers(129, "1 m%d"));
        db.run("rpush long " + numbers(2000, "element%d"));
        assertThat(Stream.of("integers", "few", "many", "wide", "scored", "long"))
                .map(key -> db.run("object encoding " + key))
                .containsExactly(
                        "intset", "listpack", "hashtable", "hashtable", "skiplist", "quicklist");
    }

    @Test
    void everyMemberIsPickedAboutEquallyOften() {
        db.run("sadd s a b c d e");
        Map<String, Integer> picks = new TreeMap<>();
        for (int i = 0; i < 1000; i++) {
            db.shard.advance(1);
            picks.merge(db.run("srandmember s 2"), 1, Integer::sum);
        }
        assertThat(picks).hasSize(20);
        assertThat(picks.values()).allMatch(count -> count > 20 && count < 90);
    }

    @Test
    void aHugeCountEndsInTheBudgetsError() {
        db.run("sadd s a");
        assertThat(db.run("srandmember s -9999999")).contains("redis.max_");
        db.limits = null;
        assertThatThrownBy(() -> db.run("srandmember s -9223372036854775807"))
                .isInstanceOf(IllegalStateException.class);
    }
}
