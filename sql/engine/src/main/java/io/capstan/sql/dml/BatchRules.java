package io.capstan.sql.dml;

import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.cell.TableWrite;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.StoredTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Refuses an UPDATE or DELETE whose batches together would not do what the statement does in one
/// transaction. What functions, triggers and foreign keys do shows only when a batch runs.
public final class BatchRules {
    private BatchRules() {}

    /// The tables of the target, if the statement can run in batches.
    public static List<TableDefinition> targetOf(
            DmlPlan plan, BoundStatement bound, SqlCatalog catalog) {
        if (!(plan.searchedTarget().orElse(null) instanceof StoredTable target))
            throw refusal("triggers of a view take its rows");
        if (!plan.columns().isEmpty()) throw refusal("it has RETURNING");
        if (bound.modifies()) throw refusal("its WITH clause changes rows");
        if (bound.called().volatileQueries())
            throw refusal(
                    "a subquery or an item of FROM is volatile, so each batch would get other rows from it");
        List<TableDefinition> tables = tablesOf(target, catalog);
        Set<Integer> oids = new TreeSet<>();
        tables.forEach(table -> oids.add(table.oid()));
        for (Relation relation : bound.relations())
            if (relation instanceof StoredTable read
                    && tablesOf(read, catalog).stream().anyMatch(each -> oids.contains(each.oid())))
                throw readsTarget(read.name());
        TableWrite write = plan.writes().findFirst().orElseThrow();
        for (TableDefinition table : tables) {
            if (!table.storage().hasSnapshots() || table.storage().isKeyValueTable())
                throw refusal(
                        "\"%s\" is temporary, has no transactions, or is a key-value table",
                        table.name());
            TableWrite own = inTermsOf(table, write);
            if (!own.columns().isEmpty() && own.sets(placingColumns(table)))
                throw refusal(
                        "it assigns the primary key or partition key of \"%s\", so a row could come up again",
                        table.name());
            for (SqlCatalog.Reference from : catalog.referencesToRowsOf(table))
                if (oids.contains(from.child().oid()) && own.removesParentOf(from.key()))
                    throw refusal(
                            "foreign key \"%s\" links rows of different batches",
                            from.key().name());
        }
        return tables;
    }

    private static List<TableDefinition> tablesOf(StoredTable table, SqlCatalog catalog) {
        return table.hasDescendants()
                ? catalog.withDescendants(table.definition())
                : List.of(table.definition());
    }

    /// A partition or child has other numbers for the columns.
    private static TableWrite inTermsOf(TableDefinition table, TableWrite write) {
        List<Integer> columns =
                write.columns().keySet().stream()
                        .flatMap(number ->
                                table.column(write.table().column(number).name()).stream())
                        .map(TableColumn::number)
                        .toList();
        return TableWrite.of(table, write.operation(), columns, TableWrite.Value.GIVEN);
    }

    /// Those that decide where a row is stored.
    private static List<Integer> placingColumns(TableDefinition table) {
        List<Integer> columns = new ArrayList<>();
        table.primaryKey().ifPresent(key -> columns.addAll(key.columns()));
        var partitionKey = table.traits().key();
        if (partitionKey != null)
            for (TableColumn column : table.columns())
                if (partitionKey.uses(column.number())) columns.add(column.number());
        return columns;
    }

    public static SqlException readsTarget(String table) {
        return refusal("it reads other rows of \"%s\", which earlier batches change", table);
    }

    public static SqlException refusal(String reason, String name) {
        return refusal(reason.replace("%s", name));
    }

    private static SqlException refusal(String reason) {
        return new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "the statement cannot run in batches: " + reason)
                .withHint("After RESET capstan.batch_rows it runs as one transaction.");
    }
}
