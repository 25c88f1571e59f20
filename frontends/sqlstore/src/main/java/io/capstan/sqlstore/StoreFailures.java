package io.capstan.sqlstore;

import io.capstan.client.net.CapstanException;
import io.capstan.client.transaction.TransactionFailure;
import io.capstan.core.request.ErrorCode;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvException.Kind;
import java.util.Optional;

/// Sorts the cluster's refusals by what a SQL client should do about them. The message keeps the
/// cluster's own code. Only an unknown outcome becomes an unknown commit, and always does.
final class StoreFailures {
    private StoreFailures() {}

    static KvException translate(CapstanException failure) {
        if (failure.is(TransactionFailure.STALE_SNAPSHOT))
            return new KvException(
                    Kind.STALE_SNAPSHOT, TransactionFailure.STALE_SNAPSHOT.message());
        if (isSnapshotTooOld(failure))
            return new KvException(
                    Kind.SNAPSHOT_TOO_OLD,
                    "snapshot too old: the versions of rows that it reads are gone");
        return new KvException(
                failure.code().map(StoreFailures::kind).orElse(Kind.UNKNOWN_COMMIT),
                String.valueOf(failure.getMessage())
                        .replace(
                                "read with consistency=eventual",
                                "read after SET capstan.consistency = 'eventual'"));
    }

    /// The code also stands for levels that a table lacks, and old clients know no other.
    private static boolean isSnapshotTooOld(CapstanException failure) {
        return failure.code().equals(Optional.of(ErrorCode.LEVEL_UNAVAILABLE))
                && String.valueOf(failure.getMessage()).contains("no longer has the versions");
    }

    private static Kind kind(ErrorCode code) {
        return switch (code) {
            // A new run finds the new leader, or the table that has replaced a dropped one.
            case TRANSACTION_CONFLICT, TRANSACTION_ENDED, COMMIT_INTERRUPTED, UNKNOWN_TABLE ->
                    Kind.SERIALIZATION;
            case DEADLOCK -> Kind.DEADLOCK;
            case OVERLOADED -> Kind.OVERLOADED;
            case DISK_FULL -> Kind.DISK_FULL;
            case RATE_LIMITED -> Kind.RATE_LIMITED;

            case ROW_LOCKED -> Kind.LOCK_NOT_AVAILABLE;
            case TRANSACTION_TOO_LARGE,
                    KEY_TOO_LARGE,
                    VALUE_TOO_LARGE,
                    TOO_MANY_PARTS,
                    TOO_MANY_SIBLINGS ->
                    Kind.TOO_LARGE;

            case LEVEL_UNAVAILABLE,
                    BELOW_FLOOR,
                    IMPOSSIBLE_POLICY,
                    NOT_ENOUGH_NODES,
                    NOT_TRANSACTIONAL,
                    SEVERAL_VALUES,
                    WRONG_TYPE,
                    VALUE_FULL,
                    CONTEXT_REFUSED,
                    INCOMPATIBLE_VERSION,
                    MALFORMED ->
                    Kind.UNSUPPORTED;
            default -> Kind.UNAVAILABLE;
        };
    }
}
