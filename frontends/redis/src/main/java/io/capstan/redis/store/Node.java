package io.capstan.redis.store;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node of a [Tree]: a leaf with items, or an inner node with children.
final class Node {
    /// A larger node is divided, unless it has too few entries.
    static final int PAGE_BYTES = 2 << 10;

    /// An inner node's entry.
    static final class Child {
        /// No key below this child is smaller, and all keys below earlier children are. A search
        /// ignores that of a first child.
        Bytes separator;

        long count;

        /// 0 until it is stored.
        long page;

        /// How many rows the stored page has.
        int parts;

        /// Null until it is read.
        @Nullable Node node;

        boolean isChanged;

        Child(Bytes separator, long count, long page, int parts) {
            this.separator = separator;
            this.count = count;
            this.page = page;
            this.parts = parts;
        }

        Child(Bytes separator, Node node) {
            this(separator, node.count(), 0, 0);
            this.node = node;
            isChanged = true;
        }
    }

    final List<Item> items = new ArrayList<>();
    final List<Child> children = new ArrayList<>(0);

    /// Of all [#items].
    int itemBytes;

    boolean isLeaf() {
        return children.isEmpty();
    }

    long count() {
        long count = items.size();
        for (Child child : children) count += child.count;
        return count;
    }

    int bytes() {
        int bytes = itemBytes;
        for (Child child : children) bytes += child.separator.length() + 8;
        return bytes;
    }

    /// A large item so gets a leaf of its own, and its neighbours are read without it.
    boolean mustSplit() {
        return (items.size() > 1 || children.size() > 3) && bytes() > PAGE_BYTES;
    }

    /// Moves the second half to a new node.
    Child split() {
        Node right = new Node();
        if (!isLeaf()) {
            moveFrom(children.size() / 2, children, right.children);
            return new Child(right.children.getFirst().separator, right);
        }
        moveFrom(items.size() / 2, items, right.items);
        for (Item item : right.items) right.itemBytes += item.bytes();
        itemBytes -= right.itemBytes;
        return new Child(separator(items.getLast().key(), right.items.getFirst().key()), right);
    }

    private static <T> void moveFrom(int first, List<T> from, List<T> to) {
        List<T> moved = from.subList(first, from.size());
        to.addAll(moved);
        moved.clear();
    }

    /// The shortest beginning of `higher` that is greater than `lower`.
    private static Bytes separator(Bytes lower, Bytes higher) {
        int shared = 0;
        while (shared < lower.length() && lower.at(shared) == higher.at(shared)) shared++;
        return higher.slice(0, Math.min(shared + 1, higher.length()));
    }

    /// The position of the first item whose key is not smaller.
    int itemFor(Bytes key) {
        int low = 0;
        for (int high = items.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (items.get(middle).key().compareTo(key) < 0) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    /// The position of the child below which the key belongs.
    int childFor(Bytes key) {
        int low = 1;
        for (int high = children.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (children.get(middle).separator.compareTo(key) <= 0) low = middle + 1;
            else high = middle;
        }
        return low - 1;
    }

    void write(WireWriter out) {
        out.varint(items.size());
        for (Item item : items) out.bytes(item.key()).bytes(item.value());
        out.varint(children.size());
        for (Child child : children)
            out.bytes(child.separator).varint(child.count).varint(child.page).varint(child.parts);
    }

    static Node read(WireReader in) {
        Node node = new Node();
        for (int left = in.count(); left > 0; left--) {
            Item item = new Item(in.bytes(), in.bytes());
            node.items.add(item);
            node.itemBytes += item.bytes();
        }
        for (int left = in.count(); left > 0; left--)
            node.children.add(new Child(in.bytes(), in.varint(), in.varint(), in.varintAsInt()));
        return node;
    }
}
