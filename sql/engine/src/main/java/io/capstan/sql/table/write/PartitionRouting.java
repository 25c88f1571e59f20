package io.capstan.sql.table.write;

import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.partition.PartitionKeys;
import io.capstan.sql.partition.PartitionMap;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.MemberTable;
import io.capstan.sql.table.StoredTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the partition that takes a row of a partitioned table, level by level. Plans share it.
final class PartitionRouting {
    private record Level(PartitionKeys keys, PartitionMap map, BoundStatement expressions) {}

    private final CatalogNamespace names;
    private final StoredTable root;
    private final Map<Integer, Level> levels = new LinkedHashMap<>();

    PartitionRouting(CatalogNamespace names, StoredTable root) {
        this.names = names;
        this.root = root;
    }

    private Level level(TableDefinition table) {
        return levels.computeIfAbsent(
                table.oid(),
                _ -> {
                    StatementBinder binder = StatementBinder.forDefinitions(names);
                    return new Level(
                            PartitionKeys.bind(table, binder.scope(root.name(), root.columns())),
                            names.partitions(table),
                            binder.finish());
                });
    }

    /// For the rows of one statement.
    Function<@Nullable Object[], MemberTable> start(WriteContext context) {
        Map<Integer, Execution> executions = new LinkedHashMap<>();
        return row -> {
            TableDefinition table = root.definition();
            while (table.isPartitioned()) {
                Level level = level(table);
                List<@Nullable Object> key =
                        level.keys()
                                .of(
                                        row,
                                        executions.computeIfAbsent(
                                                table.oid(),
                                                _ ->
                                                        level.expressions()
                                                                .start(context, new Object[0])));
                int found = level.map().find(key);
                if (found < 0) {
                    context.transaction().protection().requireSamePartitions(table);
                    throw noPartition(level, key, context);
                }
                table = level.map().partitions().get(found);
            }
            return root.tree().member(table.oid());
        };
    }

    private SqlException noPartition(
            Level level, List<@Nullable Object> key, WriteContext context) {
        TableDefinition table = level.keys().table();
        SqlException error =
                SqlErrors.of(
                                SqlState.CHECK_VIOLATION,
                                "no partition of relation \"%s\" found for row",
                                table.name())
                        .withTable(names.catalog().schema(table.schemaOid()).name(), table.name());
        if (level.map().partitions().isEmpty()) return error;
        String described =
                new ConstraintErrors((StoredTable) names.relation(table), context.functions())
                        .describe(
                                Objects.requireNonNull(table.traits().key()).parts(),
                                level.keys().types(),
                                key.toArray());
        return error.withDetail(
                "Partition key of the failing row contains "
                        + described.replaceFirst("\\)=\\(", ") = (")
                        + ".");
    }
}
