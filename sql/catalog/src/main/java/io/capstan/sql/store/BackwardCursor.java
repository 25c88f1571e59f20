package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;

/// Reads a range of an ordered keyspace from its end, with pages that go only forwards. A
/// [RangeScan] uses it where no shard can go backwards for it, as in a table without isolation.
///
/// It keeps a stack of ranges, with the highest keys on top. A range that fits into a page is
/// returned in reverse. A larger one is split at a guessed key: further and further beyond that
/// page, but at most halfway to the end. So the last rows of a table cost a logarithmic number of
/// round trips. Only a full page causes a split, so even with bad guesses no row is read more than
/// twice.
public final class BackwardCursor {
    private static final int MIN_PAGE_ROWS = 64;
    private static final int STRIDE_GROWTH_BITS = 3;

    /// The keys from `from` (inclusive) to `to` (exclusive).
    ///
    /// @param strideBits the next guess skips 2 to this power times the keys that a page spans
    /// @param isOnePage whether an earlier scan has read exactly this range
    private record Range(Bytes from, Bytes to, int strideBits, boolean isOnePage) {}

    private final Function<KvScan, KvPage> source;
    private final String keyspace;
    private final Deque<Range> ranges = new ArrayDeque<>();
    private int pageRows;

    public BackwardCursor(Function<KvScan, KvPage> source, KvScan whole) {
        this.source = source;
        this.keyspace = whole.keyspace();
        this.pageRows = Math.max(MIN_PAGE_ROWS, whole.limit());
        push(new Range(whole.from(), whole.to(), STRIDE_GROWTH_BITS, false));
    }

    /// The next entries, in descending order; empty only at the start of the range.
    public List<KvPage.Entry> nextPage() {
        while (!ranges.isEmpty()) {
            List<KvPage.Entry> entries = readOrSplit(ranges.pop());
            if (entries.isEmpty()) continue;
            pageRows = Math.min(KvCursor.MAX_PAGE_ROWS, pageRows + entries.size());
            return entries.reversed();
        }
        return List.of();
    }

    private List<KvPage.Entry> readOrSplit(Range range) {
        var pages =
                new KvCursor(
                        source, new KvScan(keyspace, range.from(), range.to(), pageRows, null));
        List<KvPage.Entry> entries = range.isOnePage() ? pages.readAll() : pages.nextPage();
        if (pages.isAtEnd()) return entries;
        Bytes last = entries.getLast().key();
        Bytes rest = successor(last);
        if (rest.isEmpty()) return entries;
        Bytes guess = guess(entries.getFirst().key(), last, range);
        Bytes split = guess.compareTo(rest) > 0 ? guess : rest;
        push(new Range(range.from(), rest, 0, true));
        push(new Range(rest, split, range.strideBits(), false));
        push(new Range(split, range.to(), range.strideBits() + STRIDE_GROWTH_BITS, false));
        return List.of();
    }

    private void push(Range range) {
        if (range.to().isEmpty() || range.from().compareTo(range.to()) < 0) ranges.push(range);
    }

    private static Bytes successor(Bytes key) {
        return key.length() < RequestLimits.MAX_KEY_BYTES
                ? key.concat(Bytes.wrap(new byte[1]))
                : key.prefixEnd();
    }

    /// Calculates with the keys as numbers of one width.
    private static Bytes guess(Bytes first, Bytes last, Range range) {
        int width = Math.max(first.length(), last.length());
        BigInteger beyondAll = BigInteger.ONE.shiftLeft(Byte.SIZE * width);
        BigInteger start = number(last, width);
        BigInteger end = range.to().isEmpty() ? beyondAll : number(range.to(), width);
        BigInteger stride = start.subtract(number(first, width)).shiftLeft(range.strideBits());
        BigInteger guess = start.add(stride.min(end.subtract(start).shiftRight(1)));
        // The added top bit keeps the leading zeros.
        return guess.equals(start)
                ? last
                : Bytes.wrap(guess.add(beyondAll).toByteArray()).slice(1, width + 1);
    }

    private static BigInteger number(Bytes key, int width) {
        return new BigInteger(1, Arrays.copyOf(key.toArray(), width));
    }
}
