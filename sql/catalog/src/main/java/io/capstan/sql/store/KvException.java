package io.capstan.sql.store;

import io.capstan.sql.error.SqlState;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/// A failure of the store. The message is written for the user.
public final class KvException extends RuntimeException {
    /// What went wrong. Only after [#UNKNOWN_COMMIT] can the failed write have taken effect.
    public enum Kind {
        SERIALIZATION(SqlState.SERIALIZATION_FAILURE),
        DEADLOCK(SqlState.DEADLOCK_DETECTED),
        LOCK_NOT_AVAILABLE(SqlState.LOCK_NOT_AVAILABLE),
        UNKNOWN_COMMIT(SqlState.TRANSACTION_RESOLUTION_UNKNOWN),
        TOO_LARGE(SqlState.PROGRAM_LIMIT_EXCEEDED),
        CANCELLED(SqlState.QUERY_CANCELED),
        UNAVAILABLE(SqlState.CANNOT_CONNECT_NOW),
        /// The node sheds load.
        OVERLOADED(SqlState.INSUFFICIENT_RESOURCES),
        /// The same because of a rate limit.
        RATE_LIMITED(SqlState.CONFIGURATION_LIMIT_EXCEEDED),
        DISK_FULL(SqlState.DISK_FULL),
        EXPECTATION_FAILED(SqlState.SERIALIZATION_FAILURE),
        /// See [KvFreshness].
        STALE_SNAPSHOT(SqlState.SERIALIZATION_FAILURE),
        SNAPSHOT_TOO_OLD(SqlState.SNAPSHOT_TOO_OLD),
        DENIED(SqlState.INSUFFICIENT_PRIVILEGE),
        UNSUPPORTED(SqlState.FEATURE_NOT_SUPPORTED);

        private final SqlState state;

        Kind(SqlState state) {
            this.state = state;
        }

        public SqlState state() {
            return state;
        }
    }

    private final Kind kind;
    private final transient Optional<Duration> retryAfter;

    public KvException(Kind kind, String message) {
        this(kind, message, Optional.empty());
    }

    public KvException(Kind kind, String message, Optional<Duration> retryAfter) {
        super(message, null, false, false);
        this.kind = kind;
        this.retryAfter = retryAfter;
    }

    public Optional<Duration> retryAfter() {
        return retryAfter;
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
