package io.capstan.core.transaction;

/// Whom a row lock keeps out. No mode keeps out reads that take no lock.
public enum LockMode {
    /// Writers and exclusive locks.
    SHARED,

    /// Writers and all other locks but [#KEY_SHARED].
    EXCLUSIVE,

    /// Only [#KEY_EXCLUSIVE], so it guards a row against programs that take that before they delete
    /// one. The commit fails if the row is gone. Under snapshot isolation the lock gives the row of
    /// the snapshot if that cannot move. Needs cluster version 12.
    KEY_SHARED,

    /// Writers and all other locks. Needs cluster version 12.
    KEY_EXCLUSIVE;

    public boolean isExclusive() {
        return this == EXCLUSIVE || this == KEY_EXCLUSIVE;
    }

    /// Whether it keeps out all that the other mode does.
    public boolean includes(LockMode other) {
        return switch (other) {
            case KEY_SHARED -> true;
            case SHARED -> this != KEY_SHARED;
            case EXCLUSIVE -> isExclusive();
            case KEY_EXCLUSIVE -> this == KEY_EXCLUSIVE;
        };
    }
}
