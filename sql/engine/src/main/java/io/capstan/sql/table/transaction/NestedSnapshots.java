package io.capstan.sql.table.transaction;

import io.capstan.core.transaction.Isolation;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.VirtualTable;
import io.capstan.sql.schema.CatalogChanges;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TypeDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvSnapshot;
import io.capstan.sql.store.KvTransaction;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// Under READ COMMITTED, gives each statement inside a routine a snapshot of its own, while the
/// statements that have called it keep theirs.
public final class NestedSnapshots {
    private final SqlTransaction transaction;
    private final KvTransaction store;
    private final SchemaChecks checks;
    private int heldSnapshots;

    NestedSnapshots(SqlTransaction transaction) {
        this.transaction = transaction;
        store = transaction.store();
        checks = transaction.checks;
    }

    boolean holdsAny() {
        return heldSnapshots > 0;
    }

    /// Starts a statement inside a routine, which sees what has been committed by now.
    public void beginNestedStatement() {
        transaction.pending.beginNestedStatement();
        if (transaction.isolation != Isolation.READ_COMMITTED) return;
        transaction.verifier().beginStatement();
        checks.beginNestedStatement();
        transaction.local().beginSnapshot();
        store.beginStatement();
        transaction.schema().followOtherSchemaChanges(holdsAny());
    }

    /// Keeps the snapshot of a statement that goes on reading after such a statement. Returns what
    /// resumes it; empty if the two can only share it.
    public Optional<Runnable> holdSnapshot(Consumer<KvSnapshot> reader) {
        if (transaction.isolation != Isolation.READ_COMMITTED
                || transaction.levels().readsAtReplicas()) return Optional.empty();
        KvSnapshot held = transaction.verifier().holdSnapshot().orElse(null);
        if (held == null) return Optional.empty();
        reader.accept(held);
        heldSnapshots++;
        boolean wasVerified = checks.wasVerifiedInStatement();
        return Optional.of(() -> {
            heldSnapshots--;
            held.resume();
            transaction.local().beginSnapshot();
            checks.resumeStatement(wasVerified);
        });
    }

    /// [SqlTransaction#recover] while a snapshot is held. The running plans need their catalog, so
    /// it stays, and only tables that have not changed can be used. False if neither a newer
    /// catalog nor a fence was the cause.
    public boolean tolerateNewerCatalog(Savepoint beforeStatement) {
        List<TableVersionRow> suspects = checks.unverified();
        transaction.rollbackTo(beforeStatement);
        store.beginStatement();
        store.freshness().pause();
        if (transaction
                .schema()
                .tolerate(
                        store.get(transaction.database().keyspace(), StorageKeys.CATALOG_VERSION)))
            return true;
        int lockedBefore = transaction.tableLocks.lockedOids().size();
        transaction.dependencies.awaitFences(suspects, transaction.schema().committed());
        return transaction.tableLocks.lockedOids().size() > lockedBefore;
    }

    /// Looks a name up in the newest catalog, unless the session's own objects have decided what
    /// was `found`. If the answer differs and the statement can start again, it does, to know the
    /// object.
    public <T> Optional<T> lookUpAgain(
            Optional<T> found, Function<SqlCatalog, Optional<T>> lookup, boolean canRestart) {
        Database database = transaction.database();
        if (transaction.isolation != Isolation.READ_COMMITTED || database.isCutOff()) return found;
        SqlCatalog own = transaction.schema().committed();
        SqlCatalog newest = database.computeSeparately(database::readCatalog);
        if (newest.version() <= own.version()) return found;
        Optional<T> now;
        try {
            if (!lookup.apply(own).equals(found)) return found;
            now = lookup.apply(newest);
        } catch (SqlException _) {
            // A signature names a type that only this session has.
            return found;
        }
        if (now.equals(found) || !canRestart) return now;
        throw new KvException(KvException.Kind.EXPECTATION_FAILED, "the schema has changed");
    }

    /// Starts the outermost statement again if a statement on these tables and relations could
    /// notice that its catalog is not the newest.
    public void requireTolerable(List<TableDefinition> tables, List<Relation> relations) {
        SqlCatalog own = transaction.schema().committed();
        SqlCatalog newer = checks.toleratedAfter(own);
        if (newer == null) return;
        tables.forEach(table -> checks.requireTolerable(table, own));
        CatalogChanges changes = newer.changesSince(own);
        if (!changes.earlier(TypeDefinition.class).isEmpty()
                || !changes.earlier(RoutineDefinition.class).isEmpty()
                || relations.stream()
                        .anyMatch(each ->
                                each instanceof VirtualTable
                                        && each.oid() > 0
                                        && each.oid() < Database.FIRST_ID))
            throw new KvException(KvException.Kind.EXPECTATION_FAILED, "the schema has changed");
    }
}
