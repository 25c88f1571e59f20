package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.type.Tids;
import java.util.Set;
import java.util.TreeSet;

/// Marks the row that a transaction writes under a key from which it has removed another. The store
/// sees only a new value there, but FOR KEY SHARE must not take it for an update.
public final class Replacements {
    /// A NULL in column 2046, which no table has, so every reader skips it.
    private static final Bytes MARK = new WireWriter().varint(2046).u8(0).take();

    /// Keys share so many hashes. A needless mark can only cause a needless conflict.
    private static final int HASHES = 1 << 16;

    private final Set<Integer> removed = new TreeSet<>();

    public void noteRemoval(Bytes key) {
        removed.add(hash(key));
    }

    public boolean isDue(Bytes key) {
        return !removed.isEmpty() && removed.contains(hash(key));
    }

    public static Bytes mark(Bytes row) {
        return row.concat(MARK);
    }

    public static boolean isMarked(Bytes row) {
        return row.slice(Math.max(0, row.length() - MARK.length()), row.length()).equals(MARK);
    }

    private static int hash(Bytes key) {
        return (int) (Tids.hash(key) % HASHES);
    }
}
