package io.capstan.sql.access;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.relation.Need;
import io.capstan.sql.schema.ObjectDescriptions;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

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
        if (need.writesOrLocks() && old instanceof TableDefinition table) requireWritable(table);
        if (need.relation() instanceof StoredTable table
                && need.privileges() != SqlPrivilege.INSERT.bit()
                && (table.hasDescendants() || own().children(old.oid()).isEmpty()))
            requireSameDescendants(old.oid());
    }

    /// A statement that skips all its rows as duplicates leaves nothing for the commit to verify.
    private void requireWritable(TableDefinition named) {
        for (TableDefinition table : own().withDescendants(named)) {
            if (!TableVersionRow.existsFor(table) || TableVersionRow.of(table).isCurrentIn(later))
                continue;
            if (table.oid() == named.oid()) throw changed(table.oid());
            transaction.outdatedChildren().noteChanged(table.oid());
        }
    }

    /// A table that is newer than the snapshot has no rows in it. One that has left matters only to
    /// a statement that scans it.
    private void requireSameDescendants(int oid) {
        Set<Integer> before = treeOids(own(), oid);
        for (int member : treeOids(later, oid))
            if (!before.remove(member) && own().entry(member).isPresent()) throw changed(member);
        before.forEach(transaction.outdatedChildren()::noteDetached);
    }

    private static Set<Integer> treeOids(SqlCatalog catalog, int oid) {
        Set<Integer> oids = new TreeSet<>();
        catalog.withDescendants(catalog.table(oid)).forEach(table -> oids.add(table.oid()));
        return oids;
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
