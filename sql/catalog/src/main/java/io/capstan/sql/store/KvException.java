package io.capstan.sql.store;

import java.util.Objects;

/// A failure of the store. The message is written for the user.
public final class KvException extends RuntimeException {
    /// What went wrong. Only after [#UNKNOWN_COMMIT] can the failed write have taken effect.
    public enum Kind {
        SERIALIZATION,
        DEADLOCK,
        LOCK_NOT_AVAILABLE,
        UNKNOWN_COMMIT,
        TOO_LARGE,
        CANCELLED,
        UNAVAILABLE,
        /// The node sheds load. The message says when to retry.
        OVERLOADED,
        /// The same because of a rate limit.
        RATE_LIMITED,
        DISK_FULL,
        EXPECTATION_FAILED,
        /// See [KvFreshness].
        STALE_SNAPSHOT,
        SNAPSHOT_TOO_OLD,
        UNSUPPORTED
    }

    private final Kind kind;

    public KvException(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    /// Whether another transaction was in the way, so that running this one again may succeed.
    public boolean isConflict() {
        return kind == Kind.SERIALIZATION
                || kind == Kind.DEADLOCK
                || kind == Kind.STALE_SNAPSHOT
                || kind == Kind.EXPECTATION_FAILED;
    }

    /// Whether the cluster has too much work, so that asking again at once would add to it.
    public boolean isOverload() {
        return kind == Kind.OVERLOADED || kind == Kind.RATE_LIMITED;
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
