package io.capstan.core.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyCoverTest {
    private final KeyCover cover = new KeyCover();

    @Test
    void itContainsAllKeysInFewRanges() {
        Randomness random = new Randomness(1);
        List<Bytes> keys = new ArrayList<>();
        for (int i = 0; i < 5_000; i++)
            keys.add(Bytes.ofLong(random.nextLong() >>> random.below(40)));
        cover.addAll(keys);
        assertThat(keys).allMatch(cover::contains);
        assertThat(cover.ranges()).hasSizeLessThanOrEqualTo(256);
    }

    @Test
    void theKeysOfTwoTablesLeaveThoseBetweenThemOut() {
        cover.addAll(
                Stream.of("aaaa1", "aaaa5", "cccc3", "aaaa9", "cccc1").map(Bytes::utf8).toList());
        assertThat(cover.ranges()).hasSize(2);
        assertThat(cover.overlaps(new KeyRange(Bytes.utf8("aaab"), Bytes.utf8("cccc1")))).isFalse();
        assertThat(cover.overlaps(new KeyRange(Bytes.utf8("aaab"), Bytes.EMPTY))).isTrue();
    }
}
