package io.capstan.core.transaction;

import java.util.Locale;

/// How much a transaction is isolated from concurrent ones, from strong to weak.
public enum Isolation {
    /// Reads one snapshot, and commits only if nothing that it read has changed.
    SERIALIZABLE,
    /// Reads one snapshot, and commits only if no row that it writes has changed since.
    SNAPSHOT,
    /// Reads a new snapshot in every statement, and commits only if no row that it read by key and
    /// then wrote has changed in between.
    READ_COMMITTED;

    /// `read-committed`.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
