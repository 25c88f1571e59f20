package io.capstan.sql.session;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.StoredTableNames;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.Database;

/// Turns failures of the store into SQL errors where they leave the engine.
final class StoreErrors {
    private StoreErrors() {}

    static void run(Runnable work) {
        try {
            work.run();
        } catch (KvException | MalformedDataException failure) {
            throw translate(failure);
        }
    }

    /// Names SQL's tables instead of their keyspaces.
    static RuntimeException translate(RuntimeException failure, Database database) {
        if (!(failure instanceof KvException store)) return translate(failure);
        RuntimeException named =
                translate(
                        new KvException(
                                store.kind(),
                                StoredTableNames.replaceIn(
                                        store.getMessage(),
                                        database.name(),
                                        database.cachedCatalog()),
                                store.retryAfter()));
        return store.kind() == KvException.Kind.UNAVAILABLE
                        && database.isCutOff()
                        && named instanceof SqlException error
                ? error.withHint(
                        "Consistent tables need a majority of the nodes. A query can read them without one after SET capstan.consistency = 'eventual'.")
                : named;
    }

    static RuntimeException translate(RuntimeException failure) {
        if (failure instanceof MalformedDataException)
            return new SqlException(
                    SqlState.DATA_CORRUPTED,
                    "cannot read stored data: " + failure.getMessage(),
                    failure);
        if (!(failure instanceof KvException store)) return failure;
        var error = new SqlException(store.kind().state(), store.getMessage(), store);
        if (store.kind() == KvException.Kind.UNKNOWN_COMMIT)
            return error.withHint(
                    "Check whether the transaction took effect before you run it again.");
        if (store.kind() == KvException.Kind.SNAPSHOT_TOO_OLD)
            return error.withHint(
                    "A snapshot keeps them for the node's sql.max_snapshot_age, while the system group"
                            + " has a majority. Run the transaction again, split it, or raise the table's version_age.");
        if (store.isOverload())
            return error.withHint(
                    "The statement had no effect. Run the transaction again "
                            + store.retryAfter()
                                    .map(wait -> "in " + wait.toMillis() + " ms or later.")
                                    .orElse("later."));
        return store.isConflict() ? error.withHint("Run the transaction again.") : error;
    }
}
