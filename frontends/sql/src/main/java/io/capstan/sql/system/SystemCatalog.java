package io.capstan.sql.system;

import io.capstan.sql.relation.Relation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The relations of `pg_catalog` and `information_schema`.
public final class SystemCatalog {
    private static final List<SystemTable<?>> TABLES =
            Stream.of(
                            RelationTables.all(),
                            ConstraintTables.all(),
                            PartitionTables.all(),
                            List.<SystemTable<?>>of(DisabledTrigger.pgTrigger()),
                            TypeTables.all(),
                            OperatorTables.all(),
                            ServerTables.all(),
                            SummaryViews.all(),
                            StatisticsViews.all(),
                            ProgressViews.all(),
                            StatementViews.all(),
                            EmptyTables.all(),
                            StandardRelationViews.all(),
                            StandardConstraintViews.all())
                    .flatMap(List::stream)
                    .toList();

    static final List<RelationInfo> RELATIONS = TABLES.stream().map(SystemTable::info).toList();

    private SystemCatalog() {}

    public static Optional<Relation> relation(String schema, String name) {
        for (SystemTable<?> table : TABLES) {
            if (table.name().equals(name) && table.schema().equals(schema)) {
                return Optional.of(table);
            }
        }
        return Optional.empty();
    }
}
