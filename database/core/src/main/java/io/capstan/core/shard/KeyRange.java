package io.capstan.core.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.Invariant;

/// A range of routing keys from `from` (inclusive) to `until` (exclusive); an empty `until` means
/// no upper bound.
public record KeyRange(Bytes from, Bytes until) {
    public static final KeyRange ALL = new KeyRange(Bytes.EMPTY, Bytes.EMPTY);

    public KeyRange {
        Invariant.check(
                until.isEmpty() || from.compareTo(until) < 0, "empty range %s..%s", from, until);
    }

    public boolean contains(Bytes routingKey) {
        return from.compareTo(routingKey) <= 0
                && (until.isEmpty() || routingKey.compareTo(until) < 0);
    }

    /// The longest prefix of `from` with which all keys of the range begin.
    @Internal
    public Bytes commonPrefix() {
        for (int length = from.length(); length > 0; length--) {
            Bytes end = from.slice(0, length).prefixEnd();
            if (end.isEmpty() || (!until.isEmpty() && until.compareTo(end) <= 0))
                return from.slice(0, length);
        }
        return Bytes.EMPTY;
    }

    @Override
    public String toString() {
        return "[" + (from.isEmpty() ? "-" : from) + ", " + (until.isEmpty() ? "-" : until) + ")";
    }
}
