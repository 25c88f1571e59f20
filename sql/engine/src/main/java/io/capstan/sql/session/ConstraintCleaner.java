package io.capstan.sql.session;

import io.capstan.core.access.RoleNames;
import io.capstan.core.consistency.Consistency;
import io.capstan.sql.access.AccessPolicy;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.activity.SoleSession;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.SilentClient;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.TemporaryDatabase;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.write.ConstraintSweep;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Runs a [ConstraintSweep] for the node's cleaner, or before a dump. It opens a session for that,
/// since unique keys may have expressions.
record ConstraintCleaner(Engine engine, Optional<AccessPolicy> policy) {
    /// Before a dump, since the cleaner may be checking the same table.
    private static final int MAX_ATTEMPTS = 3;

    /// Mends the rows that would keep a dump from loading, and warns if it cannot.
    Optional<Notice> prepareDump(Database database) {
        SqlCatalog catalog = database.newestCatalogOf(database.name());
        for (TableDefinition table : catalog.tablesWithPolicy()) {
            if (!CellConstraints.of(table).areUnchecked()
                    && table.foreignKeys().stream()
                            .noneMatch(key -> catalog.table(key.parentOid()).hasCells())) continue;
            try {
                tendWithRetries(database, table.oid());
            } catch (KvException failure) {
                // Each further table would wait for the same node.
                return Optional.of(
                        Notice.warning(
                                SqlState.WARNING,
                                "this dump may fail to load, because the keys of available tables such as \""
                                        + table.name()
                                        + "\" cannot be checked now: "
                                        + failure.getMessage()));
            }
        }
        return Optional.empty();
    }

    private void tendWithRetries(Database database, int oid) {
        for (int attempt = 1; ; attempt++)
            try {
                database.newestCatalogOf(database.name())
                        .object(TableDefinition.class, oid)
                        .filter(TableDefinition::hasCells)
                        .ifPresent(table -> tend(database, table));
                return;
            } catch (KvException failure) {
                if (!failure.isConflict() || attempt == MAX_ATTEMPTS) throw failure;
            }
    }

    void tend(Database database, TableDefinition table) {
        // The restore of one table leaves its parents empty there.
        if (TemporaryDatabase.in(
                        database.keyspace(),
                        database.store()
                                .get(
                                        database.keyspace(),
                                        TemporaryDatabase.KEY,
                                        Consistency.LINEARIZABLE))
                .isPresent()) return;
        if (policy.isPresent() && hasCodeWithoutOwner(database, table))
            throw new KvException(
                    KvException.Kind.DENIED,
                    "a unique index calls a function, and its table has no owner; give it one with ALTER TABLE ... OWNER TO");
        var request =
                new OpenSessionRequest(
                        policy.isPresent() ? RoleNames.ROOT : RoleGraph.FIRST,
                        database.name(),
                        new TreeMap<>(),
                        0);
        try {
            var session =
                    (EngineSession)
                            engine.open(
                                    database.store(),
                                    request,
                                    new SilentClient(() -> false),
                                    policy,
                                    new SoleSession());
            try {
                var _ =
                        session.runner()
                                .run(
                                        StatementRunner.Mode.PLANNING,
                                        () ->
                                                new ConstraintSweep(
                                                                session.context(), database, table)
                                                        .run());
            } finally {
                session.close();
            }
        } catch (SqlException failure) {
            throw new KvException(
                    KvException.Kind.SERIALIZATION, String.valueOf(failure.getMessage()));
        }
    }

    /// The sweep of the table or of its children would run that as the cleaner's superuser.
    private static boolean hasCodeWithoutOwner(Database database, TableDefinition table) {
        SqlCatalog catalog = database.cachedCatalog();
        return (catalog.referencesTo(table.oid()).isEmpty()
                        ? List.of(table)
                        : catalog.tablesWithPolicy())
                .stream()
                        .filter(each ->
                                AccessList.of(catalog, each.oid(), 0)
                                        .owner()
                                        .equals(AccessList.NO_OWNER))
                        .flatMap(each -> CellConstraints.of(each).uniqueKeys().stream())
                        .flatMap(key -> key.expressions().stream())
                        .anyMatch(expression -> !expression.bindings().objects().isEmpty());
    }
}
