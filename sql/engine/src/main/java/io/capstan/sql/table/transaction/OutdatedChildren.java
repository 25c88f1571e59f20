package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;

/// The partitions and children that have changed since a snapshot above READ COMMITTED. A statement
/// on their parent fails only when it reaches one, since most use few of them.
public final class OutdatedChildren {
    private final SqlTransaction transaction;
    private final OidSet changedOids = new OidSet();
    private final OidSet detachedOids = new OidSet();

    OutdatedChildren(SqlTransaction transaction) {
        this.transaction = transaction;
    }

    public void noteChanged(int oid) {
        changedOids.add(oid);
    }

    public void noteDetached(int oid) {
        detachedOids.add(oid);
    }

    public void requireReadable(TableDefinition table) {
        requireNotAmong(detachedOids, table);
    }

    void requireWritable(TableDefinition table) {
        requireNotAmong(changedOids, table);
    }

    private void requireNotAmong(OidSet oids, TableDefinition table) {
        if (!oids.contains(table.oid())) return;
        // Perhaps only the cached catalog is old, and the statement can start again.
        transaction.database().waitLimit().requireThread();
        transaction.verifyCatalog();
        throw new KvException(
                KvException.Kind.SERIALIZATION,
                "could not serialize access: table \""
                        + table.name()
                        + "\" was changed or dropped after this transaction began");
    }
}
