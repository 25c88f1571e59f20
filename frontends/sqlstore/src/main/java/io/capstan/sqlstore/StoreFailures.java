package io.capstan.sqlstore;

import io.capstan.client.net.CapstanException;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvException.Kind;

/// Sorts the cluster's refusals by what a SQL client should do about them. The message keeps the
/// cluster's own code. Only an unknown outcome becomes an unknown commit, and always does.
public final class StoreFailures {
    private StoreFailures() {}

    public static KvException translate(CapstanException failure) {
        String message =
                String.valueOf(failure.getMessage())
                        .replace(", or ask for fewer replicas", " when more nodes are up")
                        .replace(
                                "read with consistency=eventual",
                                "read after SET capstan.consistency = 'eventual'");
        Refusal refusal = failure.refusal().orElse(null);
        if (refusal == null) return new KvException(Kind.UNKNOWN_COMMIT, message);
        return switch (refusal.reason()) {
            case STALE_SNAPSHOT -> new KvException(Kind.STALE_SNAPSHOT, message);
            case VERSIONS_GONE ->
                    new KvException(
                            Kind.SNAPSHOT_TOO_OLD,
                            "snapshot too old: the versions of rows that it reads are gone from shard "
                                    + refusal.subject());
            case TABLE_REPLACED, ALREADY_LEADER, MISSPELLED, NODES_ABSENT, NONE ->
                    new KvException(kind(refusal.code()), message, refusal.retryAfter());
        };
    }

    private static Kind kind(ErrorCode code) {
        return switch (code.category()) {
            case NO_MAJORITY, REPLICA_UNAVAILABLE, UNAVAILABLE, TIMED_OUT -> Kind.UNAVAILABLE;
            case OVERLOADED -> code == ErrorCode.RATE_LIMITED ? Kind.RATE_LIMITED : Kind.OVERLOADED;
            case NO_SPACE -> Kind.DISK_FULL;
            case CONFLICT -> {
                if (code == ErrorCode.ROW_LOCKED) yield Kind.LOCK_NOT_AVAILABLE;
                yield code == ErrorCode.DEADLOCK ? Kind.DEADLOCK : Kind.SERIALIZATION;
            }
            // A new run finds the new leader, or the table that has replaced a dropped one.
            case INTERRUPTED, MISSING_TABLE -> Kind.SERIALIZATION;
            case TOO_LARGE -> Kind.TOO_LARGE;
            case DENIED -> Kind.DENIED;
            case INVALID -> Kind.UNSUPPORTED;
        };
    }
}
