package io.capstan.core.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A few ranges that contain all the routing keys that were added, and maybe others. It takes the
/// same memory for any number of keys.
///
/// Keys with the same first bytes, which in SQL are those of one table or index, share a range.
/// Beyond [#MAX_RANGES], the neighbours with the longest common prefix are joined.
public final class KeyCover {
    private static final int MAX_RANGES = 256;
    private static final int SHARED_PREFIX_BYTES = 4;
    private static final Bytes ZERO = Bytes.wrap(new byte[1]);

    /// By their first key. They neither overlap nor touch.
    private final TreeMap<Bytes, KeyRange> ranges = new TreeMap<>();

    public List<KeyRange> ranges() {
        return List.copyOf(ranges.values());
    }

    public boolean contains(Bytes key) {
        Map.Entry<Bytes, KeyRange> before = ranges.floorEntry(key);
        return before != null && before.getValue().contains(key);
    }

    public boolean overlaps(KeyRange range) {
        Bytes next = ranges.higherKey(range.from());
        return contains(range.from()) || (next != null && range.contains(next));
    }

    /// Ascending keys cost a comparison each.
    public void addAll(List<Bytes> keys) {
        for (int first = 0, last = 0; first < keys.size(); first = ++last) {
            while (last + 1 < keys.size() && continuesRange(keys.get(last), keys.get(last + 1)))
                last++;
            add(keys.get(first));
            if (last > first) add(new KeyRange(keys.get(first), keys.get(last).concat(ZERO)));
        }
    }

    private static boolean continuesRange(Bytes key, Bytes next) {
        return commonBytes(key, next) >= SHARED_PREFIX_BYTES && key.compareTo(next) <= 0;
    }

    private void add(Bytes key) {
        if (contains(key)) return;
        Bytes before = ranges.floorKey(key);
        Bytes after = ranges.higherKey(key);
        if (before != null && commonBytes(before, key) >= SHARED_PREFIX_BYTES)
            add(new KeyRange(before, key.concat(ZERO)));
        else if (after != null && commonBytes(after, key) >= SHARED_PREFIX_BYTES)
            add(new KeyRange(key, after));
        else add(new KeyRange(key, key.concat(ZERO)));
    }

    public void add(KeyRange range) {
        insert(range);
        if (ranges.size() > MAX_RANGES) joinClosest();
    }

    private void insert(KeyRange range) {
        Map.Entry<Bytes, KeyRange> before = ranges.floorEntry(range.from());
        Bytes from =
                before != null && reaches(before.getValue().until(), range.from())
                        ? before.getKey()
                        : range.from().compact();
        Bytes until = range.until().compact();
        for (Map.Entry<Bytes, KeyRange> next = ranges.ceilingEntry(from);
                next != null && reaches(until, next.getKey());
                next = ranges.ceilingEntry(from)) {
            Bytes end = next.getValue().until();
            if (end.isEmpty() || !reaches(until, end)) until = end;
            ranges.remove(next.getKey());
        }
        ranges.put(from, new KeyRange(from, until));
    }

    private static boolean reaches(Bytes until, Bytes key) {
        return until.isEmpty() || until.compareTo(key) >= 0;
    }

    /// Closes half of the gaps, so that this is seldom needed.
    private void joinClosest() {
        List<KeyRange> all = ranges();
        List<KeyRange> gaps = new ArrayList<>();
        for (int i = 1; i < all.size(); i++) {
            Bytes gapStart = all.get(i - 1).until();
            Bytes gapEnd = all.get(i).from();
            gaps.add(new KeyRange(gapStart, gapEnd));
        }
        gaps.sort(Comparator.comparingInt(gap -> -commonBytes(gap.from(), gap.until())));
        gaps.subList(0, gaps.size() / 2).forEach(this::insert);
    }

    private static int commonBytes(Bytes one, Bytes other) {
        int most = Math.min(one.length(), other.length());
        int count = 0;
        while (count < most && one.at(count) == other.at(count)) count++;
        return count;
    }
}
