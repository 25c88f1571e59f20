package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.PartitionBound;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.syntax.TableLockMode;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Protects the tables that a transaction writes or locks against schema changes. Its commit always
/// depends on their versions. If it cannot be repeated, it also takes table locks.
public final class TableProtection {
    private final SqlTransaction transaction;
    private final KvTransaction store;
    private final TableLocks tableLocks;
    private final TableDependencies dependencies;
    private final TransactionCatalog schema;
    private final OpenRemovals removals;

    private boolean protectsTables;

    TableProtection(SqlTransaction transaction) {
        this.transaction = transaction;
        store = transaction.store();
        tableLocks = transaction.tableLocks;
        dependencies = transaction.dependencies;
        schema = transaction.schema();
        removals = new OpenRemovals(transaction.database(), transaction.store());
    }

    /// For a transaction that cannot be repeated: makes schema changes wait for its writes, as for
    /// those of a block.
    public void protectTables() {
        protectsTables = true;
        transaction.readTables.lockFromNowOn();
    }

    /// Empty where nobody needs to hear of removals, or the store cannot release single locks.
    Optional<OpenRemovals> openRemovals(TableDefinition table, boolean toAnnounce) {
        return (protectsTables || !toAnnounce)
                        && TableVersionRow.existsFor(table)
                        && transaction.database().allowsParallelSchemaChanges()
                ? Optional.of(removals)
                : Optional.empty();
    }

    /// For a write: lets the commit fail if the table has changed or is fenced by then.
    public void dependOn(TableDefinition table) {
        dependencies.noteWrite(table);
        dependOnLocks(table);
    }

    /// The same for row locks, which conflict with fewer table locks.
    public void dependOnLocks(TableDefinition table) {
        boolean isVersioned = TableVersionRow.existsFor(table);
        if (isVersioned) transaction.levels().requireSnapshot();
        transaction.local().use(table);
        if (table.storage().hasSnapshots()) transaction.quorumWrites().noteTransactionalWrite();
        if (transaction.readsThePast())
            throw SqlException.unsupported("locking rows AS OF SYSTEM TIME");
        VersionedTables.Table stored = isVersioned ? committed(table) : null;
        if (stored == null) return;
        if (!table.traits().parentOids().isEmpty())
            transaction.outdatedChildren().requireWritable(table);
        // A routine has switched to a newer catalog since the statement around it was planned.
        if (table.version() < stored.definition().version()
                && !transaction.checks.written().contains(TableVersionRow.of(table)))
            throw new KvException(KvException.Kind.EXPECTATION_FAILED, "the table has changed");
        schema.dependOn(stored);
        if (protectsTables && !tableLocks.areInPartitions(stored.definition()))
            protect(stored, Bytes.EMPTY);
    }

    /// The transaction is about to lock or write this key. A directory table is protected only now,
    /// in the key's shard.
    void dependOnKey(TableDefinition table, Bytes key) {
        if (!tableLocks.areInPartitions(table)) return;
        transaction.local().visit(table, key);
        VersionedTables.Table stored = committed(table);
        if (protectsTables && stored != null) protect(stored, key);
    }

    private VersionedTables.@Nullable Table committed(TableDefinition table) {
        return transaction.database().versioned.find(schema.committed(), table.oid());
    }

    private void protect(VersionedTables.Table stored, Bytes key) {
        if (dependencies.protect(stored, key, store)) seeWhatHolderCommitted();
    }

    /// After a wait for a table lock: starts the statement again, if that gives it a newer
    /// snapshot.
    void seeWhatHolderCommitted() {
        if (transaction.canRestartStatement() && tableLocks.mayRepeatStatement())
            throw new KvException(KvException.Kind.EXPECTATION_FAILED, "the table was locked");
    }

    /// Call it before a row is refused for want of a partition: another transaction may be adding
    /// one, or have added one since the snapshot.
    public void requireSamePartitions(TableDefinition table) {
        Database database = transaction.database();
        if (!TableVersionRow.existsFor(table) || committed(table) == null || database.isCutOff())
            return;
        database.waitLimit().requireThread();
        tableLocks.awaitPartitionChanges(table);
        SqlCatalog newest = database.computeSeparately(database::readCatalog);
        if (boundsIn(schema.committed(), table).equals(boundsIn(newest, table))) return;
        throw transaction.canRestartStatement()
                ? new KvException(KvException.Kind.EXPECTATION_FAILED, "the table has changed")
                : SchemaChange.conflict();
    }

    private static List<PartitionBound> boundsIn(SqlCatalog catalog, TableDefinition table) {
        return catalog.children(table.oid()).stream()
                .map(child -> Objects.requireNonNull(child.traits().bound()))
                .toList();
    }

    /// The first half of LOCK TABLE. The statement then has a new snapshot, in which the names may
    /// mean something else.
    public void lockExplicitly(
            List<RelationDefinition> relations, TableLockMode mode, boolean waits) {
        dependencies.lockExplicitly(relations, mode, waits);
        schema.keepPrivileges();
        store.beginStatement();
        transaction.checks.beginStatement();
    }

    /// The second half, once the catalog is known to be current.
    public void enforce(List<RelationDefinition> relations, TableLockMode mode) {
        for (RelationDefinition relation : relations) {
            if (schema.committed().entry(relation.oid()).orElse(null)
                    instanceof RelationDefinition stored) tableLocks.enforce(stored, mode);
        }
    }

    void beforeCommit() {
        if (protectsTables && transaction.isolation == Isolation.READ_COMMITTED)
            dependencies.passSharedFences(schema.committed(), store);
        dependencies.completeTableLocks(schema.committed());
    }
}
