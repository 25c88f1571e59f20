package io.capstan.redis.data.stream;

import io.capstan.core.Bytes;
import io.capstan.redis.store.Item;
import io.capstan.redis.store.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The items of a stream's tree whose keys begin with `prefix`. Counting them reads none of them.
record Section(Tree tree, Bytes prefix) {
    /// Entries come last, so that `XADD` appends to the tree.
    static final int GROUPS = 0;

    static final int CONSUMERS = 1;
    static final int PENDING = 2;
    static final int PENDING_BY_CONSUMER = 3;
    static final int ENTRIES = 4;

    static Section of(Tree tree, int kind) {
        return new Section(tree, Bytes.wrap(new byte[] {(byte) kind}));
    }

    /// The part that belongs to the group or consumer with this number.
    Section part(long number) {
        return new Section(tree, prefix.concat(Bytes.ofLong(number)));
    }

    @Nullable Bytes get(Bytes name) {
        return tree.get(prefix.concat(name));
    }

    void put(Bytes name, Bytes value) {
        tree.put(prefix.concat(name), value);
    }

    boolean remove(Bytes name) {
        return tree.remove(prefix.concat(name)) != null;
    }

    Bytes nameOf(Item item) {
        return item.key().slice(prefix.length(), item.key().length());
    }

    long size() {
        return end() - start();
    }

    List<Item> all() {
        return tree.items(start(), end());
    }

    Item first() {
        return tree.at(start());
    }

    Item last() {
        return tree.at(end() - 1);
    }

    long countBefore(StreamId id) {
        return rankOf(id) - start();
    }

    /// Passes the items from `first` to `last`, while `visitor` returns true.
    void scan(StreamId first, StreamId last, boolean backward, Predicate<Item> visitor) {
        long until = last.equals(StreamId.MAX) ? end() : rankOf(last.next());
        tree.scan(rankOf(first), until, backward, visitor);
    }

    /// At most `count` items from `first` to `last`.
    List<Item> range(StreamId first, StreamId last, boolean backward, long count) {
        List<Item> items = new ArrayList<>();
        if (count > 0) scan(first, last, backward, item -> items.add(item) && items.size() < count);
        return items;
    }

    List<Item> from(StreamId first, long count) {
        return range(first, StreamId.MAX, false, count);
    }

    List<Item> after(StreamId id, long count) {
        return id.equals(StreamId.MAX) ? List.of() : from(id.next(), count);
    }

    void removeFirst(long count) {
        long start = start();
        tree.removeRange(start, start + count);
    }

    void clear() {
        tree.removeRange(start(), end());
    }

    private long rankOf(StreamId id) {
        return tree.rankOf(prefix.concat(id.bytes()));
    }

    private long start() {
        return tree.rankOf(prefix);
    }

    private long end() {
        return tree.rankOf(Objects.requireNonNull(prefix.prefixEnd()));
    }
}
