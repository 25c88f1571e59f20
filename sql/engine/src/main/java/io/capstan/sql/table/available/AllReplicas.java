package io.capstan.sql.table.available;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.TableSwitch;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// What constraints share when they need every replica of an available table.
public final class AllReplicas {
    private static final long FIRST_POLL_MILLIS = 5;
    private static final long LONGEST_POLL_MILLIS = 500;

    private AllReplicas() {}

    /// Runs the requests, and says in their failure `what` has needed them.
    public static <T> T need(String what, TableDefinition table, Supplier<T> requests) {
        try {
            return requests.get();
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.UNAVAILABLE) throw failure;
            throw SqlErrors.of(
                            SqlState.CANNOT_CONNECT_NOW,
                            "%s needs all replicas of table \"%s\"",
                            what,
                            table.name())
                    .withDetail(failure.getMessage())
                    .withHint("Retry when all nodes are up; capstan status shows which is away.");
        }
    }

    /// Waits for the commits that have begun to check their constraints. Returns true once each has
    /// written all its rows or never will, and false as soon as none `isAwaited`.
    ///
    /// One without other writes has a deadline. Any other expects the row that this changes.
    static boolean awaitCommits(Database database, KvCells store, BooleanSupplier isAwaited) {
        for (long waitedMillis = 0; waitedMillis < KvCells.DECISION_TIME.toMillis(); ) {
            if (!isAwaited.getAsBoolean()) return false;
            database.waitLimit().check();
            long millis = Math.clamp(waitedMillis, FIRST_POLL_MILLIS, LONGEST_POLL_MILLIS);
            database.store().conversions().pause(millis);
            waitedMillis += millis;
        }
        var _ = database.getAndUpdate(StorageKeys.BATCH_GUARD, TableSwitch::increment);
        store.completeBatches();
        return true;
    }
}
