package io.capstan.sql.access;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.relation.Need;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.table.ObjectDescriptions;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.List;

/// A catalog that is newer than the snapshot of a transaction above READ COMMITTED. PostgreSQL
/// would use its definitions. The transaction cannot, so it fails where they make a difference.
record ChangesSinceSnapshot(SqlTransaction transaction, SqlCatalog later) {
    /// A reader of a table needs only its name to be the same, since the snapshot still has the
    /// rows.
    void requireSame(Need need) {
        if (need.relation() instanceof StoredTable table && table.isOfThePast()) return;
        if (!(own().entry(need.relation().oid()).orElse(null) instanceof RelationDefinition old))
            return;
        requireSame(old.schemaOid());
        if (old instanceof ViewDefinition) requireSame(old.oid());
        if (!(later.entry(old.oid()).orElse(null) instanceof RelationDefinition now
                && now.name().equals(old.name())
                && now.schemaOid() == old.schemaOid())) throw changed(old.oid());
        if (need.writesOrLocks()
                && old instanceof TableDefinition table
                && TableVersionRow.existsFor(table)
                && !TableVersionRow.of(table).isCurrentIn(later)) throw changed(old.oid());
    }

    void requireSame(int oid) {
        if (own().entry(oid).isPresent() && !own().entry(oid).equals(later.entry(oid)))
            throw changed(oid);
    }

    private SqlCatalog own() {
        return transaction.schema().committed();
    }

    private SqlException changed(int oid) {
        return SqlErrors.of(
                SqlState.SERIALIZATION_FAILURE,
                "could not serialize access: %s was changed or dropped after this transaction began",
                new ObjectDescriptions(own(), List.of()).of(oid, 0));
    }
}
