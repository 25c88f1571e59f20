package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.shard.Partitioning;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/// The puts of a block in their encoded form, without an object for each. They have no context and
/// no expiry, and their keys ascend and are not empty. There is at least one.
///
/// Code that every block passes asks for the sums and the ends, instead of walking the list.
public final class PackedPuts extends AbstractList<Mutation> implements RandomAccess {
    /// The most puts in one command, which pays its way through a node once for all of them. Before
    /// cluster version 16, and for other mutations, the limit is [Command#MAX_PARTS].
    public static final int MAX_PUTS = 4_096;

    /// Where a key begins and ends, and the same for its value.
    public static final int BOUNDS_PER_PUT = 4;

    private final Bytes encoded;
    private final int[] bounds;
    private final int size;
    private final int keyBytes;
    private final int valueBytes;
    private final int longestKeyBytes;

    /// Only its codec makes one, which checks the keys. The caller must not change `bounds` again.
    public PackedPuts(Bytes encoded, int[] bounds, int size) {
        this.encoded = encoded;
        this.bounds = bounds;
        this.size = size;
        int keys = 0;
        int values = 0;
        int longest = 0;
        for (int at = 0; at < BOUNDS_PER_PUT * size; at += BOUNDS_PER_PUT) {
            keys += bounds[at + 1] - bounds[at];
            values += bounds[at + 3] - bounds[at + 2];
            longest = Math.max(longest, bounds[at + 1] - bounds[at]);
        }
        keyBytes = keys;
        valueBytes = values;
        longestKeyBytes = longest;
    }

    /// Some of the writes. A range of routing keys that has all of these has the others too.
    public static List<Mutation> outermost(List<Mutation> writes, Partitioning partitioning) {
        return writes instanceof PackedPuts && partitioning == Partitioning.RANGE
                ? List.of(writes.getFirst(), writes.getLast())
                : writes;
    }

    public Bytes encoded() {
        return encoded;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Mutation get(int index) {
        if (index >= size) throw new IndexOutOfBoundsException(index);
        return new Mutation.Put(key(index), value(index));
    }

    public Bytes key(int index) {
        return field(BOUNDS_PER_PUT * index);
    }

    public Bytes value(int index) {
        return field(BOUNDS_PER_PUT * index + 2);
    }

    private Bytes field(int at) {
        return encoded.slice(bounds[at], bounds[at + 1]);
    }

    /// Those of all keys and values.
    public int bytes() {
        return keyBytes + valueBytes;
    }

    public int valueBytes() {
        return valueBytes;
    }

    /// False if a key or a value may be longer, or all of them together.
    boolean isWithin(int maxKeyBytes, int maxBytes) {
        return longestKeyBytes <= maxKeyBytes && bytes() <= maxBytes;
    }
}
