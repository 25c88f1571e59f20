package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the ranges of store keys in which a pass of garbage collection has removed so much that
/// rewriting the rest is worth it: at least a quarter. The pass reports each key, in their order.
///
/// For example, with `x` for a removed key and `.` for a kept one of the same weight, the pass
/// `xx.x............xxx.` yields the ranges `xx.x` and `xxx`.
final class EmptiedRanges {
    /// Only so many of the heaviest ranges are kept; the store frees the others when it gets to
    /// them.
    private static final int MAX_RANGES = 16;

    private static final int MAX_KEPT_PER_REMOVED = 3;
    private static final Bytes ZERO = Bytes.wrap(new byte[1]);

    private record Range(KeyRange keys, long removedWeight) {}

    private final List<Range> ranges = new ArrayList<>();
    private @Nullable Bytes first;
    private Bytes last = Bytes.EMPTY;
    private long removedWeight;
    private long keptWeight;

    void removed(Bytes key, long weight) {
        if (first == null) first = key;
        last = key;
        removedWeight += weight;
    }

    void kept(long weight) {
        if (first == null) return;
        keptWeight += weight;
        if (keptWeight > MAX_KEPT_PER_REMOVED * removedWeight) endRange();
    }

    List<KeyRange> take() {
        List<KeyRange> found = ranges.stream().map(Range::keys).toList();
        ranges.clear();
        return found;
    }

    /// Also for the end of a pass.
    void endRange() {
        if (first != null)
            ranges.add(new Range(new KeyRange(first, last.concat(ZERO)), removedWeight));
        if (ranges.size() > MAX_RANGES)
            ranges.remove(Collections.min(ranges, Comparator.comparingLong(Range::removedWeight)));
        first = null;
        removedWeight = 0;
        keptWeight = 0;
    }
}
