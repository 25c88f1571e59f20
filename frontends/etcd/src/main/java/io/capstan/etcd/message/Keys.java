package io.capstan.etcd.message;

import io.capstan.core.Bytes;

/// The keys that a request names: `key` alone if `end` is empty, all from `key` on if `end` is one
/// zero byte, and otherwise those in [key, end).
public record Keys(Bytes key, Bytes end) {
    public static final Bytes ZERO = Bytes.wrap(new byte[1]);
    public static final Keys ALL = new Keys(ZERO, ZERO);

    public static Keys only(Bytes key) {
        return new Keys(key, Bytes.EMPTY);
    }

    public static Keys withPrefix(Bytes prefix) {
        Bytes end = prefix.prefixEnd();
        return new Keys(prefix.isEmpty() ? ZERO : prefix, end.isEmpty() ? ZERO : end);
    }

    public boolean isSingle() {
        return end.isEmpty();
    }

    public boolean isUnbounded() {
        return end.equals(ZERO);
    }

    public boolean isEmpty() {
        return !isSingle() && !isUnbounded() && end.compareTo(key) <= 0;
    }

    /// The first key after them, or empty if there is none.
    public Bytes until() {
        if (isSingle()) return key.concat(ZERO);
        return isUnbounded() ? Bytes.EMPTY : end;
    }

    public boolean contains(Bytes other) {
        if (isSingle()) return key.equals(other);
        return key.compareTo(other) <= 0 && (isUnbounded() || other.compareTo(end) < 0);
    }

    public Keys from(Bytes first) {
        return new Keys(first, end);
    }
}
