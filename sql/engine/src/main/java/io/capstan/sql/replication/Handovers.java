package io.capstan.sql.replication;

import io.capstan.sql.expression.MemoryBudget;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/// The updates of one commit that take a unique value which another has released. It finds an order
/// in which each taker follows its releasers, and splits an update of each cycle.
final class Handovers {
    /// Beyond so many, every further releaser is split. They take 3 MiB.
    static final int MAX_HANDOVERS = 100_000;

    private static final int BYTES_EACH = 32;

    interface Places {
        /// Places are positive, and ascend.
        void give(long update, long place);
    }

    private final MemoryBudget memory;
    private final LongConsumer split;

    /// The taker in the upper half, and the releaser in the lower.
    private long[] pairs = new long[0];

    private int count;

    Handovers(MemoryBudget owner, LongConsumer split) {
        memory = owner.newShare();
        this.split = split;
    }

    void add(long releaser, long taker) {
        if (count == MAX_HANDOVERS || Math.max(releaser, taker) > Integer.MAX_VALUE) {
            split.accept(releaser);
            return;
        }
        if (count == pairs.length) {
            pairs = Arrays.copyOf(pairs, Math.min(MAX_HANDOVERS, 2 * count + 1));
            memory.adjust((long) BYTES_EACH * (pairs.length - count));
        }
        pairs[count++] = taker << Integer.SIZE | releaser;
    }

    /// Places the takers; all other updates must come before them. It searches in depth, and names
    /// a taker by its first pair.
    void order(Places places) {
        pairs = LongStream.of(pairs).limit(count).sorted().distinct().toArray();
        int[] path = new int[pairs.length];
        int[] nextPair = new int[pairs.length];
        var entered = new BitSet();
        var placed = new BitSet();
        long place = 0;
        for (int root = 0; root < pairs.length; root++) {
            if (entered.get(root) || firstPairOf(taker(root)) != root) continue;
            int depth = 0;
            path[0] = root;
            nextPair[0] = root;
            entered.set(root);
            while (depth >= 0) {
                int pair = nextPair[depth]++;
                if (pair == pairs.length || taker(pair) != taker(path[depth])) {
                    placed.set(path[depth]);
                    places.give(taker(path[depth--]), ++place);
                    continue;
                }
                int releaser = firstPairOf(pairs[pair] & 0xffff_ffffL);
                if (releaser < 0 || placed.get(releaser)) continue;
                if (entered.get(releaser)) split.accept(taker(releaser));
                else {
                    entered.set(releaser);
                    path[++depth] = releaser;
                    nextPair[depth] = releaser;
                }
            }
        }
        pairs = new long[0];
        memory.releaseAll();
    }

    private long taker(int pair) {
        return pairs[pair] >>> Integer.SIZE;
    }

    /// Negative if the update takes nothing.
    private int firstPairOf(long update) {
        int found = Arrays.binarySearch(pairs, update << Integer.SIZE);
        int first = found >= 0 ? found : -found - 1;
        return first < pairs.length && taker(first) == update ? first : -1;
    }
}
