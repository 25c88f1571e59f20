package io.capstan.sql.access;

import io.capstan.sql.error.FailingRow;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.SqlPrivilege;

/// Which values of a relation errors and statistics may show to a role: those that it could select.
record VisibleValues(Rights rights) {
    boolean include(CatalogEntry relation, int column) {
        return !RowSecurityRules.limit(rights, relation.oid())
                && (rights.has(relation, SqlPrivilege.SELECT)
                        || rights.hasOnColumn(relation.oid(), column, SqlPrivilege.SELECT.bit()));
    }

    void hideOthersIn(SqlException error) {
        FailingRow row = error.row();
        if (row == null) {
            hideKeyIn(error);
            return;
        }
        CatalogEntry relation = rights.catalog().entry(row.relationOid()).orElse(null);
        error.withRow(
                row.only(column ->
                        relation != null
                                && !isLimitedAbove(relation)
                                && include(relation, column)));
    }

    private void hideKeyIn(SqlException error) {
        String schema = error.schema();
        String name = error.table();
        String detail = error.detail();
        if (schema == null || name == null || detail == null) return;
        SqlCatalog catalog = rights.catalog();
        if (!(catalog.schema(schema)
                        .flatMap(found -> catalog.relation(found.oid(), name))
                        .orElse(null)
                instanceof TableDefinition table)) return;
        if (!isLimitedAbove(table)
                && table.columns().stream().allMatch(column -> include(table, column.number())))
            return;
        error.withDetail(error.detailWithoutValues());
    }

    private boolean isLimitedAbove(CatalogEntry relation) {
        return relation instanceof TableDefinition table
                && rights.catalog().ancestors(table).stream()
                        .anyMatch(above -> RowSecurityRules.limit(rights, above.oid()));
    }
}
