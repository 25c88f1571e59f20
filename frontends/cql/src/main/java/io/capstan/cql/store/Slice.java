package io.capstan.cql.store;

import io.capstan.core.Bytes;

/// The rows of a partition whose clustering keys are from `from` until before `until`. An empty
/// bound is open.
public record Slice(Bytes from, Bytes until) {
    public static final Slice ALL = new Slice(Bytes.EMPTY, Bytes.EMPTY);

    /// The one row with this whole clustering key; it is read faster than a range.
    public static Slice of(Bytes clustering) {
        return new Slice(clustering, clustering.concat(Bytes.wrap(new byte[1])));
    }

    boolean isOneRow() {
        return !from.isEmpty()
                && until.length() == from.length() + 1
                && until.at(from.length()) == 0
                && until.startsWith(from);
    }

    boolean isEmpty() {
        return !until.isEmpty()
                && (from.compareTo(until) >= 0 || (until.length() == 1 && until.at(0) == 0));
    }
}
