package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.store.KvException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// The tables and views that a transaction has read. It holds ACCESS SHARE on them, together with
/// its node, so TRUNCATE and its like wait for the transaction, and it waits for them.
///
/// Such a lock can be lost with a leader. So a statement fails if a table that an earlier one has
/// read has other storage now.
///
/// A query that is a transaction by itself takes no lock, nor does a read of the past or below
/// `linearizable`.
public final class ReadTables {
    private final SqlTransaction transaction;
    private final SequencedMap<Integer, RelationDefinition> read = new LinkedHashMap<>();
    private boolean areLocked;
    private long checkedVersion;

    ReadTables(SqlTransaction transaction, boolean mayWrite) {
        this.transaction = transaction;
        areLocked = mayWrite;
    }

    /// The transaction can have several statements.
    void lockFromNowOn() {
        areLocked = true;
    }

    /// Call it before a statement reads these relations.
    public void lock(List<Integer> oids) {
        if (!read.isEmpty()) requireSameStorage();
        if (!areLocked
                || oids.isEmpty()
                || transaction.readsThePast()
                || !transaction.levels().readsAtLeaders()
                || !transaction.database().store().isKnownToAllow(Feature.CURRENT_SQL_RULES))
            return;
        for (int oid : oids)
            if (transaction.schema().committed().entry(oid).orElse(null)
                            instanceof RelationDefinition relation
                    && needsLock(relation)) {
                read.putIfAbsent(oid, relation);
                if (!(relation instanceof TableDefinition table
                        && transaction.tableLocks.areInPartitions(table)))
                    share(relation, Bytes.EMPTY);
            }
    }

    /// The lock of a view lies beside the catalog, which a statement on regional tables avoids.
    private boolean needsLock(RelationDefinition relation) {
        return relation instanceof TableDefinition table
                ? TableVersionRow.existsFor(table)
                : relation instanceof ViewDefinition && transaction.local().usesCentralTable();
    }

    /// A directory table is locked only now, in the shard of the first key that is read.
    void lockNear(TableDefinition table, Bytes key) {
        RelationDefinition stored = read.get(table.oid());
        if (stored != null && transaction.tableLocks.areInPartitions(table)) share(stored, key);
    }

    private void share(RelationDefinition relation, Bytes key) {
        if (transaction.dependencies.protectRead(relation, key, transaction.store()))
            transaction.protection().seeWhatHolderCommitted();
    }

    private void requireSameStorage() {
        SqlCatalog catalog = transaction.schema().committed();
        if (catalog.version() == checkedVersion) return;
        for (RelationDefinition relation : read.values())
            if (relation instanceof TableDefinition table
                    && !table.isMaterializedView()
                    && !(transaction.isolation == Isolation.READ_COMMITTED
                            && catalog.hasFilled(table.oid(), table.storage().id()))
                    && !(catalog.entry(table.oid()).orElse(null) instanceof TableDefinition now
                            && now.storage().id() == table.storage().id()))
                throw new KvException(
                        KvException.Kind.SERIALIZATION,
                        "could not serialize access: table \""
                                + table.name()
                                + "\" was truncated, rewritten or dropped after this transaction read it");
        checkedVersion = catalog.version();
    }

    int count() {
        return read.size();
    }

    void keepFirst(int count) {
        while (read.size() > count) read.pollLastEntry();
    }
}
