package io.capstan.node.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

class DisjointRangesTest {
    private static KeyRange range(String from, String until) {
        return new KeyRange(Bytes.utf8(from), Bytes.utf8(until));
    }

    @Test
    void overlappingRangesCountOnceAndEndAtTheBounds() {
        DisjointRanges ranges =
                DisjointRanges.of(
                        List.of(range("x", ""), range("c", "f"), range("a", "d"), range("y", "z")));
        assertThat(ranges.within(KeyRange.ALL)).containsExactly(range("a", "f"), range("x", ""));
        assertThat(ranges.within(range("b", "y")))
                .containsExactly(range("b", "f"), range("x", "y"));
        assertThat(ranges.within(range("f", "x"))).isEmpty();
    }
}
