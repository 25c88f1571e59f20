package io.capstan.redis.data.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.redis.TestDatabase;
import io.capstan.redis.program.Answer;
import io.capstan.redis.program.Unit;
import io.capstan.redis.resp.Texts;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StreamCommandsTest {
    private final TestDatabase redis = new TestDatabase();

    private void fill(int entries) {
        for (int i = 1; i <= entries; i++) redis.run("xadd s " + i + " f " + "v".repeat(50));
    }

    @Test
    void idsGrowWhateverTheClockSays() {
        assertThat(redis.run("xadd s 0-* a 1")).isEqualTo("0-1");
        assertThat(redis.run("xadd s * a 1")).isEqualTo(TestDatabase.START_MILLIS + "-0");
        redis.run("xadd s 9999999999999-18446744073709551615 a 1");
        assertThat(redis.run("xadd s 9999999999999-* a 1")).contains("equal or smaller");
        assertThat(redis.run("xadd s * a 1")).isEqualTo("10000000000000-0");
    }

    @Test
    void rangesMayExcludeTheirBounds() {
        for (int i = 1; i <= 4; i++) redis.run("xadd s 1-" + i + " f " + i);
        assertThat(redis.run("xrange s (1-1 (1-3")).isEqualTo("[[1-2, [f, 2]]]");
        assertThat(redis.run("xrevrange s 1 - count 1")).isEqualTo("[[1-4, [f, 4]]]");
        assertThat(redis.run("xread streams s +")).isEqualTo("[[s, [[1-4, [f, 4]]]]]");
    }

    @Test
    void anApproximateTrimRemovesWholeStepsAndLeavesGroups() {
        fill(450);
        redis.run("xgroup create s g 0");
        redis.run("xreadgroup group g c count 300 streams s >");
        assertThat(redis.run("xtrim s maxlen ~ 100 limit 150")).isEqualTo("100");
        assertThat(redis.run("xtrim s minid ~ 350")).isEqualTo("200");
        assertThat(redis.run("xtrim s maxlen 0")).isEqualTo("150");
        assertThat(redis.run("xpending s g")).isEqualTo("[300, 1-0, 300-0, [[c, 300]]]");
    }

    @Test
    void aBlockedReaderRetriesWithTheIdThatWasLast() {
        fill(2);
        List<Bytes> words =
                Stream.of("xread", "block", "0", "streams", "s", "$").map(Texts::bytes).toList();
        assertThat(redis.answer(Unit.of(words, false)))
                .isInstanceOfSatisfying(
                        Answer.Waits.class, waits -> assertThat(waits.toString()).contains("2-0"));
    }

    @Test
    void aPendingEntryHasOneConsumer() {
        fill(3);
        redis.run("xgroup create s g 0");
        redis.run("xreadgroup group g one streams s >");
        redis.run("xdel s 2");
        assertThat(redis.run("xautoclaim s g two 0 - count 2 justid"))
                .isEqualTo("[3-0, [1-0], [2-0]]");
        assertThat(redis.run("xpending s g")).isEqualTo("[2, 1-0, 3-0, [[one, 1], [two, 1]]]");
        assertThat(redis.run("xgroup delconsumer s g one")).isEqualTo("1");
        assertThat(redis.run("xack s g 1 3")).isEqualTo("1");
        assertThat(redis.run("xreadgroup group g two streams s 0")).isEqualTo("[[s, []]]");
    }

    @Test
    void lagIsUnknownBeforeADeletedEntry() {
        fill(4);
        redis.run("xgroup create s g 0");
        redis.run("xreadgroup group g c count 1 streams s >");
        assertThat(redis.run("xinfo groups s")).endsWith("entries-read, 1, lag, 3]]");
        redis.run("xdel s 3");
        assertThat(redis.run("xinfo groups s")).endsWith("lag, nil]]");
        redis.run("xreadgroup group g c streams s >");
        assertThat(redis.run("xinfo groups s")).endsWith("entries-read, 4, lag, 0]]");
    }
}
