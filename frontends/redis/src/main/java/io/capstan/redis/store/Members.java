package io.capstan.redis.store;

import io.capstan.core.Bytes;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The fields of a hash, or the members of a set or sorted set, each with a value. They are the
/// items of a sorted [Tree] whose keys begin with a zero byte, in the order of their hashes.
public record Members(Tree tree) {
    private static final Bytes PREFIX = Bytes.wrap(new byte[] {0});

    public @Nullable Bytes get(Bytes name) {
        return tree.get(RowKeys.hashed(PREFIX, name));
    }

    /// Returns the value that the member had.
    public @Nullable Bytes put(Bytes name, Bytes value) {
        return tree.put(RowKeys.hashed(PREFIX, name), value);
    }

    /// Returns the value that the member had.
    public @Nullable Bytes remove(Bytes name) {
        return tree.remove(RowKeys.hashed(PREFIX, name));
    }

    /// The name and value of a member. A random rank gives a random member.
    public Item at(long rank) {
        return named(tree.at(rank));
    }

    /// Passes names and values while `visitor` returns true.
    public void forEach(Predicate<Item> visitor) {
        tree.scan(0, tree.size(), false, item -> isMember(item) && visitor.test(named(item)));
    }

    /// Passes about `count` members from the cursor on, and returns the next cursor, or 0.
    public long scan(long cursor, long count, Consumer<Item> visitor) {
        ScanPage page = new ScanPage(PREFIX, cursor, count);
        if (page.isBeyondEnd()) return 0;
        tree.scan(
                tree.rankOf(page.start()),
                tree.size(),
                false,
                item -> {
                    if (!isMember(item) || !page.takes(item.key())) return false;
                    visitor.accept(named(item));
                    return true;
                });
        return page.next();
    }

    private static boolean isMember(Item item) {
        return item.key().at(0) == 0;
    }

    private static Item named(Item item) {
        return new Item(RowKeys.nameOf(PREFIX, item.key()), item.value());
    }
}
