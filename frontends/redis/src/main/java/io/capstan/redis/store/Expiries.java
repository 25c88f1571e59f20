package io.capstan.redis.store;

import io.capstan.core.Bytes;

/// The keys that expire, in the order of their times.
///
/// A key whose life is extended keeps its entry, and is listed again when that is due. So a session
/// that every request renews changes only its own row.
record Expiries(RootedTree root) {
    Expiries(Storage storage, Bytes generation) {
        this(new RootedTree(storage, generation, 'x'));
    }

    long size() {
        return root.get().size();
    }

    /// Makes the entry of a saved value agree with its expiry.
    void list(Value value) {
        boolean isEarlyEnough =
                value.listedAtMillis != Value.NEVER
                        && value.listedAtMillis <= value.expiresAtMillis;
        if (isEarlyEnough) return;
        unlist(value);
        if (value.expiresAtMillis == Value.NEVER) return;
        value.listedAtMillis = value.expiresAtMillis;
        root.get().put(entry(value), Bytes.EMPTY);
    }

    void unlist(Value value) {
        if (value.listedAtMillis != Value.NEVER) root.get().remove(entry(value));
        value.listedAtMillis = Value.NEVER;
    }

    /// The greatest number if no key expires.
    long firstMillis() {
        return size() == 0 ? Long.MAX_VALUE : root.get().at(0).key().longAt(0);
    }

    Bytes firstKey() {
        Bytes entry = root.get().at(0).key();
        return entry.slice(Long.BYTES, entry.length());
    }

    private static Bytes entry(Value value) {
        return Bytes.ofLong(value.listedAtMillis).concat(value.key);
    }
}
