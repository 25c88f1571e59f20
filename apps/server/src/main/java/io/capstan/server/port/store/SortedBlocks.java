package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Blocks in key order, whose ranges do not overlap. They are read as they are, without a copy.
final class SortedBlocks extends SortedChanges {
    static final SortedBlocks NONE = new SortedBlocks(List.of(), new int[1], 0);

    /// A block with its first and its last key.
    record Bounded(KvBlock block, Bytes first, Bytes last) {}

    private final List<Bounded> blocks;

    /// How many puts precede each block, and last the number of all.
    private final int[] starts;

    private final long bytes;

    private SortedBlocks(List<Bounded> blocks, int[] starts, long bytes) {
        this.blocks = blocks;
        this.starts = starts;
        this.bytes = bytes;
    }

    /// Null if two of them overlap.
    static @Nullable SortedBlocks ofAll(List<KvBlock> blocks) {
        SortedBlocks sorted = NONE;
        for (int i = 0; sorted != null && i < blocks.size(); i++)
            sorted = sorted.with(blocks.get(i));
        return sorted;
    }

    /// Null if it overlaps one of these.
    @Nullable SortedBlocks with(KvBlock block) {
        var added = new Bounded(block, block.key(0), block.key(block.size() - 1));
        int place = reaching(added.first);
        if (place < blocks.size() && blocks.get(place).first.compareTo(added.last) <= 0)
            return null;
        List<Bounded> all = new ArrayList<>(blocks.size() + 1);
        all.addAll(blocks);
        all.add(place, added);
        int[] allStarts = new int[starts.length + 1];
        System.arraycopy(starts, 0, allStarts, 0, place + 1);
        for (int i = place; i < starts.length; i++) allStarts[i + 1] = starts[i] + block.size();
        return new SortedBlocks(all, allStarts, bytes + block.bytes());
    }

    List<Bounded> blocks() {
        return blocks;
    }

    long bytes() {
        return bytes;
    }

    /// False only if it has no key in [from, until).
    boolean mayHave(Bytes from, Bytes until) {
        int next = reaching(from);
        return next < blocks.size()
                && (until.isEmpty() || blocks.get(next).first.compareTo(until) < 0);
    }

    /// The first block that does not end before the key.
    private int reaching(Bytes key) {
        return firstNotBelow(blocks.size(), i -> blocks.get(i).last.compareTo(key));
    }

    /// The first of `count` indexes whose `order` is not negative; `count` if there is none.
    private static int firstNotBelow(int count, IntUnaryOperator order) {
        int low = 0;
        for (int high = count; low < high; ) {
            int middle = (low + high) >>> 1;
            if (order.applyAsInt(middle) < 0) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    @Override
    int size() {
        return starts[blocks.size()];
    }

    private int blockAt(int index) {
        return firstNotBelow(blocks.size(), i -> starts[i + 1] - 1 - index);
    }

    @Override
    Bytes keyAt(int index) {
        int number = blockAt(index);
        return blocks.get(number).block.key(index - starts[number]);
    }

    @Override
    Bytes valueAt(int index) {
        int number = blockAt(index);
        return blocks.get(number).block.value(index - starts[number]);
    }

    @Override
    int indexOf(Bytes key) {
        int number = reaching(key);
        if (number == blocks.size() || key.compareTo(blocks.get(number).first) < 0)
            return -starts[number] - 1;
        KvBlock block = blocks.get(number).block;
        int within = firstNotBelow(block.size(), i -> block.key(i).compareTo(key));
        int index = starts[number] + within;
        return block.key(within).equals(key) ? index : -index - 1;
    }

    /// It takes all puts to be equally large.
    @Override
    long bytes(Bytes from, Bytes until) {
        int start = start(from);
        return bytes * (end(start, until) - start) / Math.max(1, size());
    }
}
