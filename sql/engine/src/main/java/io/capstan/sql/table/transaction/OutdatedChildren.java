package io.capstan.sql.table.transaction;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.TableDefinition;

/// The partitions and children that have changed since a snapshot above READ COMMITTED. A statement
/// on their parent fails only when it reaches one, since most use few of them.
public final class OutdatedChildren {

    private final OidSet changedOids = new OidSet();
    private final OidSet detachedOids = new OidSet();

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

    private static void requireNotAmong(OidSet oids, TableDefinition table) {
        if (!oids.contains(table.oid())) return;
        throw new SqlException(
                SqlState.SERIALIZATION_FAILURE,
                "could not serialize access: table \""
                        + table.name()
                        + "\" was changed or dropped after this transaction began");
    }
}
