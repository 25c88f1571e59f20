package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.BOOL;
import static io.capstan.sql.type.SqlType.INT8;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.REGTYPE;
import static io.capstan.sql.type.SqlType.TEXT;

import java.util.List;

/// The views of `pg_catalog` that list the user's relations by name rather than by oid.
final class SummaryViews {
    private SummaryViews() {}

    static List<SystemTable<?>> all() {
        return List.of(pgTables(), pgViews(), pgIndexes(), pgSequences());
    }

    private static SystemTable<?> pgTables() {
        return inPgCatalog("pg_tables", 12_033, CatalogObjects::tables)
                .column("schemaname", NAME, row -> row.schema().name())
                .column("tablename", NAME, RelationInfo::name)
                .ownerName("tableowner")
                .nulls(NAME, "tablespace")
                .column("hasindexes", BOOL, RelationTables::hasIndex)
                .flags(false, "hasrules")
                .lookup("hastriggers", BOOL, RelationTables::hasTriggers)
                .flags(false, "rowsecurity")
                .build();
    }

    private static SystemTable<?> pgViews() {
        return inPgCatalog("pg_views", 12_028, CatalogObjects::views)
                .column("schemaname", NAME, row -> row.schema().name())
                .column("viewname", NAME, RelationInfo::name)
                .ownerName("viewowner")
                .lookup("definition", TEXT, DefinitionPrinter::view)
                .build();
    }

    private static SystemTable<?> pgIndexes() {
        return inPgCatalog("pg_indexes", 12_043, CatalogObjects::indexes)
                .column("schemaname", NAME, row -> row.schema().name())
                .column("tablename", NAME, row -> row.table().name())
                .column("indexname", NAME, RelationInfo::name)
                .nulls(NAME, "tablespace")
                .lookup(
                        "indexdef",
                        TEXT,
                        (objects, row) -> new DefinitionPrinter(objects, false).index(row))
                .build();
    }

    /// Has no `last_value`, which would cost a read per row. Select it from the sequence itself.
    private static SystemTable<?> pgSequences() {
        return inPgCatalog("pg_sequences", 12_048, CatalogObjects::sequences)
                .column("schemaname", NAME, row -> row.schema().name())
                .column("sequencename", NAME, RelationInfo::name)
                .ownerName("sequenceowner")
                .column("data_type", REGTYPE, row -> row.options().type().oid())
                .column("start_value", INT8, row -> row.options().start())
                .column("min_value", INT8, row -> row.options().min())
                .column("max_value", INT8, row -> row.options().max())
                .column("increment_by", INT8, row -> row.options().increment())
                .column("cycle", BOOL, row -> row.options().cycle())
                .column("cache_size", INT8, row -> row.options().cache())
                .build();
    }
}
