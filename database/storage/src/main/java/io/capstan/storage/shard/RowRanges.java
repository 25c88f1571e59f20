package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/// Ascending ranges of keys without overlaps, packed into one array. Each includes its first and
/// its last key.
final class RowRanges {
    static final RowRanges NONE = new RowRanges(List.of());

    private final byte[] bounds;
    private final int[] offsets;

    /// The first and the last key of each range.
    RowRanges(List<Bytes> keys) {
        offsets = new int[keys.size() + 1];
        for (int i = 0; i < keys.size(); i++) offsets[i + 1] = offsets[i] + keys.get(i).length();
        bounds = new byte[offsets[keys.size()]];
        for (int i = 0; i < keys.size(); i++) keys.get(i).copyTo(bounds, offsets[i]);
    }

    /// A range for each of these ascending keys.
    static RowRanges ofKeys(List<Bytes> keys) {
        List<Bytes> twice = new ArrayList<>(2 * keys.size());
        for (Bytes key : keys) append(twice, key, key);
        return new RowRanges(twice);
    }

    int count() {
        return offsets.length / 2;
    }

    int bytes() {
        return bounds.length + Integer.BYTES * offsets.length;
    }

    Bytes first(int range) {
        return bound(2 * range);
    }

    Bytes last(int range) {
        return bound(2 * range + 1);
    }

    private Bytes bound(int number) {
        return Bytes.wrap(bounds, offsets[number], offsets[number + 1] - offsets[number]);
    }

    /// The first range that does not end before the key; [#count] if all do.
    int reaching(Bytes key) {
        int low = 0;
        for (int high = count(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (last(middle).compareTo(key) < 0) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    boolean contains(Bytes key) {
        int range = reaching(key);
        return range < count() && first(range).compareTo(key) <= 0;
    }

    RowRanges union(RowRanges other) {
        List<Bytes> both = new ArrayList<>(2 * (count() + other.count()));
        for (int ours = 0, theirs = 0; ours < count() || theirs < other.count(); ) {
            if (theirs == other.count()
                    || (ours < count() && first(ours).compareTo(other.first(theirs)) < 0))
                append(both, first(ours), last(ours++));
            else append(both, other.first(theirs), other.last(theirs++));
        }
        return new RowRanges(both);
    }

    private static void append(List<Bytes> keys, Bytes first, Bytes last) {
        if (keys.isEmpty() || keys.getLast().compareTo(first) < 0) {
            keys.add(first);
            keys.add(last);
        } else if (keys.getLast().compareTo(last) < 0) keys.set(keys.size() - 1, last);
    }

    /// Closes at least half of the gaps: those whose two keys begin with the most equal bits. For
    /// example `a1`, `a2`, `a3` and `m7` become `a1` to `a3`, and `m7`. It needs two ranges.
    RowRanges coarser() {
        int[] closeness = new int[count() - 1];
        Arrays.setAll(closeness, gap -> equalBits(last(gap), first(gap + 1)));
        int[] sorted = closeness.clone();
        Arrays.sort(sorted);
        List<Bytes> keys = new ArrayList<>(List.of(first(0)));
        for (int gap = 0; gap < closeness.length; gap++)
            if (closeness[gap] < sorted[sorted.length / 2])
                Collections.addAll(keys, last(gap), first(gap + 1));
        keys.add(last(count() - 1));
        return new RowRanges(keys);
    }

    static int equalBits(Bytes one, Bytes other) {
        int length = Math.min(one.length(), other.length());
        for (int i = 0; i < length; i++)
            if (one.at(i) != other.at(i))
                return Byte.SIZE * i
                        + Integer.numberOfLeadingZeros((one.at(i) ^ other.at(i)) << 24);
        return Byte.SIZE * length;
    }
}
