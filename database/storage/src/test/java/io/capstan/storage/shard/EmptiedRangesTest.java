package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class EmptiedRangesTest {
    /// Each range as the positions of its first and last key.
    private static List<String> rangesOf(String pass) {
        EmptiedRanges ranges = new EmptiedRanges();
        for (int i = 0; i < pass.length(); i++) {
            if (pass.charAt(i) == 'x') ranges.removed(Bytes.ofLong(i), 1);
            else ranges.kept(1);
        }
        ranges.endRange();
        return ranges.take().stream()
                .map(range -> range.from().longAt(0) + "-" + range.until().longAt(0))
                .toList();
    }

    @Test
    void aRangeEndsWhereMuchMoreIsKeptThanWasRemoved() {
        assertThat(rangesOf("xx.x............xxx.")).containsExactly("0-3", "16-18");
    }

    @Test
    void ofManyRangesTheHeaviestRemain() {
        assertThat(rangesOf("xxx.........." + "x....".repeat(100))).hasSize(16).contains("0-2");
    }
}
