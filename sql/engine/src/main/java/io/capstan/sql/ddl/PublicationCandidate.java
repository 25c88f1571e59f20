package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.PublicationTable;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.PublicationDdl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.table.CatalogNamespace;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// A relation that a statement about a publication names, or a table that inherits from one.
record PublicationCandidate(
        SchemaEdit edit, RelationDefinition table, PublicationDdl.Table written) {
    static final List<String> SYSTEM_COLUMNS =
            List.of("ctid", "xmin", "xmax", "cmin", "cmax", "tableoid");

    /// Each relation once. Partitions are left out: they belong to it through their parent.
    static List<PublicationCandidate> all(SchemaEdit edit, List<PublicationDdl.Table> names) {
        Map<Integer, PublicationCandidate> found = new LinkedHashMap<>();
        for (PublicationDdl.Table written : names)
            for (RelationDefinition table : withChildren(edit, written.name())) {
                var candidate = new PublicationCandidate(edit, table, written);
                PublicationCandidate earlier = found.putIfAbsent(table.oid(), candidate);
                if (earlier != null) candidate.requireRepeatable(earlier.written);
            }
        return List.copyOf(found.values());
    }

    private static List<? extends RelationDefinition> withChildren(
            SchemaEdit edit, QualifiedName name) {
        CatalogNamespace names = edit.context().names();
        Relation found = names.relation(name.schema(), name.name()).orElse(null);
        if (found != null && CatalogNamespace.isSystemSchema(found.schema())) {
            throw unfit(name.name(), "system tables");
        }
        if (found == null && names.findIndex(name).isPresent())
            throw SqlErrors.of(SqlState.WRONG_OBJECT_TYPE, "\"%s\" is an index", name.name());
        if (names.find(name).orElse(null) instanceof TableDefinition table
                && table.storage().isKeyValueTable()) throw unfit(name.name(), "key-value tables");
        RelationDefinition relation = edit.relation(name, false).orElseThrow();
        return relation instanceof TableDefinition table && !name.only() && !table.isPartitioned()
                ? edit.catalog().withDescendants(table)
                : List.of(relation);
    }

    private void requireRepeatable(PublicationDdl.Table earlier) {
        boolean hasFilter = written.filter() != null || earlier.filter() != null;
        if (hasFilter || !written.columns().isEmpty() || !earlier.columns().isEmpty())
            throw SqlErrors.of(
                    SqlState.DUPLICATE_OBJECT,
                    "conflicting or redundant %s for table \"%s\"",
                    hasFilter ? "WHERE clauses" : "column lists",
                    table.name());
    }

    /// `hasSchemas`: whether the publication has any once the statement is done.
    PublicationTable asMemberOf(Publication publication, boolean hasSchemas) {
        edit.access().requireOwner(table);
        if (!(table instanceof TableDefinition stored) || stored.isMaterializedView())
            throw unfit(table.name(), table.kindName() + "s");
        if (!Publication.isPublishable(edit.catalog(), stored))
            throw unfit(
                    table.name(),
                    stored.storage().isTemporary() ? "temporary tables" : "unlogged tables");
        boolean isSentByPartitions = stored.isPartitioned() && !publication.isViaRoot();
        Expr condition = written.filter();
        if (condition != null && isSentByPartitions) throw filterOfPartitioned();
        StoredExpression filter =
                condition == null ? null : new RowFilterRules(edit, stored).store(condition);
        if (!written.columns().isEmpty() && (hasSchemas || isSentByPartitions))
            throw noColumnList(publication, hasSchemas);
        return new PublicationTable(
                edit.newId(), publication.oid(), table.oid(), columnsOf(stored), filter);
    }

    private List<Integer> columnsOf(TableDefinition stored) {
        Set<Integer> numbers = new TreeSet<>();
        for (String name : written.columns()) {
            if (SYSTEM_COLUMNS.contains(name) && stored.column(name).isEmpty())
                throw unfitColumn("system", name);
            TableColumn column = SchemaEdit.requireColumn(stored, name);
            if (column.defaultValue() instanceof ColumnDefault.Generated)
                throw unfitColumn("generated", name);
            if (!numbers.add(column.number()))
                throw SqlErrors.of(
                        SqlState.DUPLICATE_OBJECT,
                        "duplicate column \"%s\" in publication column list",
                        name);
        }
        return List.copyOf(numbers);
    }

    private static SqlException unfitColumn(String kind, String name) {
        return SqlErrors.of(
                SqlState.INVALID_COLUMN_REFERENCE,
                "cannot use %s column \"%s\" in publication column list",
                kind,
                name);
    }

    private static SqlException unfit(String name, String kinds) {
        return SqlErrors.of(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "cannot add relation \"%s\" to publication",
                        name)
                .withDetail("This operation is not supported for " + kinds + ".");
    }

    private SqlException filterOfPartitioned() {
        return SqlErrors.of(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "cannot use publication WHERE clause for relation \"%s\"",
                        table.name())
                .withDetail(
                        "WHERE clause cannot be used for a partitioned table when "
                                + Publications.VIA_ROOT
                                + " is false.");
    }

    private SqlException noColumnList(Publication publication, boolean hasSchemas) {
        return SqlErrors.of(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "cannot use column list for relation \"%s.%s\" in publication \"%s\"",
                        edit.catalog().schema(table.schemaOid()).name(),
                        table.name(),
                        publication.name())
                .withDetail(
                        hasSchemas
                                ? "Column lists cannot be specified in publications containing FOR TABLES IN SCHEMA elements."
                                : "Column lists cannot be specified for partitioned tables when "
                                        + Publications.VIA_ROOT
                                        + " is false.");
    }
}
