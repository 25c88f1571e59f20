package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.BOOL;
import static io.capstan.sql.type.SqlType.INT8;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.REGTYPE;
import static io.capstan.sql.type.SqlType.TEXT;
import static io.capstan.sql.type.SqlType.TIMESTAMPTZ;

import io.capstan.sql.schema.MaterializedQuery;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.type.time.DateTimes;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The views of `pg_catalog` that list the user's objects by name rather than by oid.
final class SummaryViews {
    private record SequenceState(RelationInfo.Sequence sequence, @Nullable Long lastValue) {
        SequenceDefinition.Options options() {
            return sequence.options();
        }
    }

    private SummaryViews() {}

    static List<SystemTable<?>> all() {
        return List.of(
                pgTables(), pgViews(), pgMatviews(), pgIndexes(), pgSequences(), pgCursors());
    }

    private static SystemTable<?> pgTables() {
        return inPgCatalog(
                        "pg_tables",
                        12_033,
                        objects ->
                                objects.tables()
                                        .filter(row -> row.kind() == RelationInfo.Kind.TABLE))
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

    private static SystemTable<?> pgMatviews() {
        return inPgCatalog(
                        "pg_matviews",
                        12_038,
                        objects ->
                                objects.tables()
                                        .filter(row ->
                                                row.kind() == RelationInfo.Kind.MATERIALIZED_VIEW))
                .column("schemaname", NAME, row -> row.schema().name())
                .column("matviewname", NAME, RelationInfo::name)
                .ownerName("matviewowner")
                .nulls(NAME, "tablespace")
                .column("hasindexes", BOOL, RelationTables::hasIndex)
                .column("ispopulated", BOOL, SummaryViews::isPopulated)
                .lookup(
                        "definition",
                        TEXT,
                        (objects, row) ->
                                DefinitionPrinter.view(
                                        objects, objects.storedQuery(row.oid()).orElseThrow()))
                .build();
    }

    static boolean isPopulated(RelationInfo relation) {
        MaterializedQuery query =
                relation instanceof RelationInfo.Table table
                        ? table.definition().traits().query()
                        : null;
        return query == null || query.populated();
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

    private static SystemTable<?> pgSequences() {
        return inPgCatalog("pg_sequences", 12_048, SummaryViews::sequenceStates)
                .column("schemaname", NAME, row -> row.sequence().schema().name())
                .column("sequencename", NAME, row -> row.sequence().name())
                .ownerName("sequenceowner")
                .column("data_type", REGTYPE, row -> row.options().type().oid())
                .column("start_value", INT8, row -> row.options().start())
                .column("min_value", INT8, row -> row.options().min())
                .column("max_value", INT8, row -> row.options().max())
                .column("increment_by", INT8, row -> row.options().increment())
                .column("cycle", BOOL, row -> row.options().cycle())
                .column("cache_size", INT8, row -> row.options().cache())
                .column("last_value", INT8, SequenceState::lastValue)
                .build();
    }

    /// One read fetches the values of all sequences that the user may read.
    private static Stream<SequenceState> sequenceStates(CatalogObjects objects) {
        List<SequenceDefinition> readable =
                objects.entries(SequenceDefinition.class).filter(objects::mayRead).toList();
        Map<Integer, Long> lastValues = objects.session().lastValues(readable);
        return objects.sequences()
                .map(sequence -> new SequenceState(sequence, lastValues.get(sequence.oid())));
    }

    private static SystemTable<?> pgCursors() {
        return inPgCatalog("pg_cursors", 12_077, objects -> objects.session().cursors().stream())
                .column("name", TEXT, SystemSession.Cursor::name)
                .column("statement", TEXT, SystemSession.Cursor::statement)
                .column("is_holdable", BOOL, SystemSession.Cursor::held)
                .column("is_binary", BOOL, SystemSession.Cursor::binary)
                .column("is_scrollable", BOOL, SystemSession.Cursor::scrollable)
                .column(
                        "creation_time",
                        TIMESTAMPTZ,
                        row -> DateTimes.fromUnixMicros(row.createdUnixMicros()))
                .build();
    }
}
