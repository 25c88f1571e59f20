package io.capstan.sql.ddl;

import io.capstan.sql.access.Rights;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.CatalogChanges;
import io.capstan.sql.schema.IdentityFault;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.PublicationTable;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What any schema statement owes to publications.
///
/// Invariants
/// 1. No publication includes a table without isolation, whose changes have no commit order.
/// 2. A table that gains an [IdentityFault] gets a new version. So a writer that has begun with an
///    earlier catalog, at any node, cannot commit what subscribers could not apply.
record PublicationUpkeep(SchemaEdit edit) {
    /// After the statement has made its edits.
    void run() {
        if (!edit.catalog().hasPublications()) return;
        for (TableDefinition table : affectedTables()) {
            requireTransactions(table);
            if (gainsFault(table, Publication.Action.UPDATE)
                    || gainsFault(table, Publication.Action.DELETE))
                edit.putUnchecked(table.with(table.traits().revised()));
        }
    }

    private List<TableDefinition> affectedTables() {
        CatalogChanges changes = edit.changes().withAffected();
        if (!changes.later(Publication.class).isEmpty()) return edit.catalog().tables();
        Map<Integer, TableDefinition> tables = new TreeMap<>();
        for (TableDefinition changed : changes.later(TableDefinition.class))
            for (TableDefinition table : edit.catalog().withDescendants(changed))
                tables.put(table.oid(), table);
        return List.copyOf(tables.values());
    }

    private void requireTransactions(TableDefinition table) {
        if (table.storage().keyspace().transactional()) return;
        List<Publication> including = Publication.including(edit.catalog(), table);
        if (including.isEmpty()) return;
        throw SqlErrors.of(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "publication \"%s\" cannot include table \"%s\", which has no transactions",
                        including.getFirst().name(),
                        table.name())
                .withDetail(
                        "Subscribers get changes in the order of commits, and the writes to such a table have no such order.")
                .withHint(
                        "Give the table transactions with replication = 'raft', or publish only tables and schemas that leave it out.");
    }

    /// A table that the statement has changed gets a new version anyway.
    private boolean gainsFault(TableDefinition table, Publication.Action action) {
        SqlCatalog before = edit.namesBefore().catalog();
        return table.equals(before.entry(table.oid()).orElse(null))
                && IdentityFault.of(edit.catalog(), table, action).isPresent()
                && IdentityFault.of(before, table, action).isEmpty();
    }

    /// Replaces a property that tells replication slots what has happened to the table.
    void note(ObjectProperty property, TableDefinition table, List<String> words) {
        List<ObjectComment> old = property.entries(edit.catalog(), table.oid());
        int oid = old.isEmpty() ? edit.newId() : old.getFirst().oid();
        edit.putUnchecked(property.entry(oid, table.oid(), words));
    }

    /// Before the column gets another type.
    void requireUnused(TableDefinition table, TableColumn column) {
        for (PublicationTable member :
                edit.catalog().childrenOf(PublicationTable.class, table.oid()))
            if (member.usedColumns().anyMatch(number -> number == column.number()))
                throw new SqlException(
                                SqlState.FEATURE_NOT_SUPPORTED,
                                "cannot alter type of a column used by a publication WHERE clause")
                        .withDetail(
                                SqlErrors.format(
                                        "%s depends on column \"%s\"",
                                        edit.namesBefore().descriptions().of(member),
                                        column.name()));
    }

    /// Before SET UNLOGGED. As in PostgreSQL, a table can so leave a publication that does not name
    /// it.
    void requireUnnamed(TableDefinition table) {
        if (edit.catalog().childrenOf(PublicationTable.class, table.oid()).isEmpty()) return;
        throw SqlErrors.of(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "cannot change table \"%s\" to unlogged because it is part of a publication",
                        table.name())
                .withDetail("Unlogged relations cannot be replicated.");
    }

    /// Before OWNER TO. The owner of such a publication decides about the tables of others.
    void requireFitOwner(Publication publication, String role) {
        boolean isWide =
                publication.isForAllTables() || !publication.schemas(edit.catalog()).isEmpty();
        SessionAccess access = edit.access();
        Rights rights = access.rights().of(access.identityOf(role));
        if (access.identityOf(role).isSuperuser()) return;
        if (!rights.hasOnDatabase(rights.currentDatabase(), SqlPrivilege.CREATE))
            throw access.audited(rights.currentDatabase().denial());
        if (isWide)
            throw access.denial(
                            "permission denied to change owner of publication \""
                                    + publication.name()
                                    + '"')
                    .withHint(
                            "The owner of a "
                                    + (publication.isForAllTables()
                                            ? "FOR ALL TABLES"
                                            : "FOR TABLES IN SCHEMA")
                                    + " publication must be a superuser.");
    }
}
