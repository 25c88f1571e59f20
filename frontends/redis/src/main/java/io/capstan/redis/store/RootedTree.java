package io.capstan.redis.store;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/// A tree that belongs to no key, and so has a row for its root. It is read when it is first used.
final class RootedTree {
    private final Storage storage;
    private final Bytes area;
    private final char letter;
    private @Nullable Tree tree;

    RootedTree(Storage storage, Bytes area, char letter) {
        this.storage = storage;
        this.area = area;
        this.letter = letter;
    }

    Tree get() {
        if (tree == null)
            tree =
                    storage.rows
                            .value(RowKeys.under(area, letter))
                            .map(root -> new Tree(storage, area, new WireReader(root)))
                            .orElseGet(() -> new Tree(storage, area));
        return tree;
    }

    void write() {
        if (tree == null || !tree.isChanged()) return;
        WireWriter out = new WireWriter();
        tree.write(out);
        if (tree.isEmpty()) storage.rows.delete(RowKeys.under(area, letter));
        else storage.put(RowKeys.under(area, letter), out.take());
    }
}
