package io.capstan.sql.schema;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// An immutable map with integer keys, in their order. A changed copy shares all other branches
/// with its origin. So a change costs the depth of the trie, and so does finding it by
/// [comparing][#forEachDifference] the two.
///
/// Bagwell, "Ideal Hash Trees" (2001), without bitmaps, and with the highest bits first.
@SuppressWarnings("ReferenceEquality") // Shared branches are recognised by their identity.
final class IntTrie<V> {
    private static final int BITS = 4;
    private static final int WIDTH = 1 << BITS;
    private static final int FIRST_SHIFT = Integer.SIZE - BITS;

    /// It lies as near the root as the other keys have allowed.
    private record Leaf(int key, Object value) {}

    /// A node is null, a leaf, or an array of nodes that are not all null.
    private final @Nullable Object root;

    IntTrie() {
        this(null);
    }

    private IntTrie(@Nullable Object root) {
        this.root = root;
    }

    boolean isEmpty() {
        return root == null;
    }

    @Nullable V get(int key) {
        Object node = root;
        for (int shift = FIRST_SHIFT; node instanceof Object[] branch; shift -= BITS)
            node = branch[digit(key, shift)];
        return node instanceof Leaf leaf && leaf.key() == key ? valueOf(leaf) : null;
    }

    /// Null removes the key.
    IntTrie<V> with(int key, @Nullable V value) {
        if (get(key) == value) return this;
        return new IntTrie<>(
                put(root, FIRST_SHIFT, key, value == null ? null : new Leaf(key, value)));
    }

    List<V> values() {
        List<V> values = new ArrayList<>();
        collect(root, values);
        return Collections.unmodifiableList(values);
    }

    /// Gives, in order, the keys that may have another value in `other`.
    void forEachDifference(IntTrie<V> other, IntConsumer keys) {
        compare(root, other.root, FIRST_SHIFT, keys);
    }

    private static @Nullable Object put(
            @Nullable Object node, int shift, int key, @Nullable Leaf leaf) {
        if (node == null || (node instanceof Leaf old && old.key() == key)) return leaf;
        @Nullable Object[] branch = node instanceof Object[] old ? old.clone() : new Object[WIDTH];
        if (node instanceof Leaf other) branch[digit(other.key(), shift)] = other;
        int digit = digit(key, shift);
        branch[digit] = put(branch[digit], shift - BITS, key, leaf);
        for (Object child : branch) if (child != null) return branch;
        return null;
    }

    private static void compare(
            @Nullable Object one, @Nullable Object other, int shift, IntConsumer keys) {
        if (one == other) return;
        if (one == null) compare(other, null, shift, keys);
        else if (one instanceof Leaf leaf
                && (other == null || (other instanceof Leaf twin && twin.key() == leaf.key())))
            keys.accept(leaf.key());
        else
            for (int digit = 0; digit < WIDTH; digit++)
                compare(child(one, shift, digit), child(other, shift, digit), shift - BITS, keys);
    }

    private static @Nullable Object child(@Nullable Object node, int shift, int digit) {
        if (node instanceof Object[] branch) return branch[digit];
        return node instanceof Leaf leaf && digit(leaf.key(), shift) == digit ? leaf : null;
    }

    private void collect(@Nullable Object node, List<V> values) {
        if (node instanceof Leaf leaf) values.add(valueOf(leaf));
        else if (node instanceof Object[] branch)
            for (Object child : branch) collect(child, values);
    }

    @SuppressWarnings("unchecked") // Only `with` makes leaves.
    private V valueOf(Leaf leaf) {
        return (V) leaf.value();
    }

    private static int digit(int key, int shift) {
        return ((key ^ Integer.MIN_VALUE) >>> shift) & (WIDTH - 1);
    }
}
