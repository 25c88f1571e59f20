package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.INT8;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.TIMESTAMPTZ;

import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.relation.ColumnStatistics;
import io.capstan.sql.table.statistics.StatisticsSummary;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.time.DateTimes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `pg_stats`, and the `pg_stat_*` and `pg_statio_*` views of tables and indexes.
///
/// Capstan counts no scans or blocks, so those figures are NULL. A zero would tell a monitoring
/// query that an index is unused and can be dropped.
final class StatisticsViews {
    private record AnalyzedColumn(RelationInfo.Table table, ColumnStatistics statistics) {}

    private StatisticsViews() {}

    static List<SystemTable<?>> all() {
        return List.of(
                pgStats(),
                tableUse("pg_stat_sys_tables", 12_152),
                tableReads("pg_statio_sys_tables", 12_175),
                indexUse("pg_stat_sys_indexes", 12_188),
                indexReads("pg_statio_sys_indexes", 12_201),
                tableChanges("pg_stat_xact_all_tables", 12_147).build(),
                tableChanges("pg_stat_xact_user_tables", 12_166).build(),
                tableUse("pg_stat_all_tables", 12_142),
                tableUse("pg_stat_user_tables", 12_161),
                tableReads("pg_statio_all_tables", 12_170),
                tableReads("pg_statio_user_tables", 12_179),
                indexUse("pg_stat_all_indexes", 12_183),
                indexUse("pg_stat_user_indexes", 12_192),
                indexReads("pg_statio_all_indexes", 12_196),
                indexReads("pg_statio_user_indexes", 12_205));
    }

    /// The functions behind the columns of `pg_stat_all_tables`. Editors compute with the numbers
    /// of rows, so these are never NULL.
    static void register(FunctionRegistry registry) {
        ofTable(registry, "live_tuples(oid) int8", 0L, counted(StatisticsViews::liveRows));
        ofTable(
                registry,
                "mod_since_analyze(oid) int8",
                0L,
                counted(StatisticsSummary::changedRows));
        ofTable(registry, "analyze_count(oid) int8", 0L, summarized(all -> all.manual().count()));
        ofTable(
                registry,
                "autoanalyze_count(oid) int8",
                0L,
                summarized(all -> all.automatic().count()));
        ofTable(
                registry,
                "last_analyze_time(oid) timestamptz",
                null,
                summarized(all -> lastTime(all.manual())));
        ofTable(
                registry,
                "last_autoanalyze_time(oid) timestamptz",
                null,
                summarized(all -> lastTime(all.automatic())));
        registry.scalar("pg_stat_get_dead_tuples(oid) int8", _ -> 0L);
        registry.forTypes("numscans", "tuples_inserted", "tuples_updated", "tuples_deleted")
                .scalar("pg_stat_get_T(oid) int8", _ -> null);
        registry.forTypes("vacuum", "autovacuum")
                .scalar("pg_stat_get_last_T_time(oid) timestamptz", _ -> null);
    }

    private static void ofTable(
            FunctionRegistry registry,
            String signature,
            @Nullable Object ifUnknown,
            BiFunction<CatalogObjects, RelationInfo.Table, @Nullable Object> figure) {
        registry.scalar(
                "pg_stat_get_" + signature,
                a -> {
                    CatalogObjects objects = CatalogObjects.of(a.context());
                    Object found =
                            objects.relation(a.int8(0)).orElse(null)
                                            instanceof RelationInfo.Table table
                                    ? figure.apply(objects, table)
                                    : null;
                    return found == null ? ifUnknown : found;
                });
    }

    private static long liveRows(StatisticsSummary now) {
        return Math.max(0, now.rows() + now.addedRows());
    }

    private static SystemTable.Builder<RelationInfo.Table> tableChanges(String name, int oid) {
        return tables(name, oid)
                .nulls(INT8, "seq_scan", "seq_tup_read", "idx_scan", "idx_tup_fetch")
                .nulls(INT8, "n_tup_ins", "n_tup_upd", "n_tup_del", "n_tup_hot_upd");
    }

    private static SystemTable<?> tableUse(String name, int oid) {
        return tableChanges(name, oid)
                .lookup("n_live_tup", INT8, counted(StatisticsViews::liveRows))
                .nulls(INT8, "n_dead_tup")
                .lookup("n_mod_since_analyze", INT8, counted(StatisticsSummary::changedRows))
                .nulls(INT8, "n_ins_since_vacuum")
                .nulls(TIMESTAMPTZ, "last_vacuum", "last_autovacuum")
                .lookup("last_analyze", TIMESTAMPTZ, summarized(all -> lastTime(all.manual())))
                .lookup(
                        "last_autoanalyze",
                        TIMESTAMPTZ,
                        summarized(all -> lastTime(all.automatic())))
                .nulls(INT8, "vacuum_count", "autovacuum_count")
                .lookup("analyze_count", INT8, summarized(all -> all.manual().count()))
                .lookup("autoanalyze_count", INT8, summarized(all -> all.automatic().count()))
                .build();
    }

    private static BiFunction<CatalogObjects, RelationInfo.Table, @Nullable Object> summarized(
            Function<StatisticsSummary, @Nullable Object> getter) {
        return (objects, table) -> getter.apply(objects.session().statisticsSummary(table.oid()));
    }

    /// NULL until the present rows have been analyzed.
    private static BiFunction<CatalogObjects, RelationInfo.Table, @Nullable Object> counted(
            Function<StatisticsSummary, Object> getter) {
        return (objects, table) -> current(objects, table).map(getter).orElse(null);
    }

    private static Optional<StatisticsSummary> current(
            CatalogObjects objects, RelationInfo.Table table) {
        return Optional.of(objects.session().statisticsSummary(table.oid()))
                .filter(summary -> summary.countsRowsOf(table.definition()));
    }

    private static @Nullable Long lastTime(StatisticsSummary.Runs runs) {
        return runs.count() == 0 ? null : DateTimes.fromUnixMicros(runs.lastUnixMicros());
    }

    /// `pg_class.reltuples`; -1 where it is unknown.
    static float analyzedRows(CatalogObjects objects, RelationInfo relation) {
        if (relation instanceof RelationInfo.Index index && index.definition().predicate() == null)
            return analyzedRows(objects, index.table());
        if (relation instanceof RelationInfo.Table table
                && table.definition().isPartitioned()
                && current(objects, table).isPresent())
            return (float)
                    objects.catalog().children(table.oid()).stream()
                            .mapToDouble(partition ->
                                    Math.max(
                                            0,
                                            analyzedRows(objects, objects.table(partition.oid()))))
                            .sum();
        return relation instanceof RelationInfo.Table table
                ? current(objects, table).map(summary -> (float) summary.rows()).orElse(-1f)
                : -1;
    }

    /// The lists are `text[]`, which prints like PostgreSQL's `anyarray`.
    private static SystemTable<?> pgStats() {
        return inPgCatalog("pg_stats", 12_053, StatisticsViews::readableColumns)
                .column("schemaname", NAME, row -> row.table().schema().name())
                .column("tablename", NAME, row -> row.table().name())
                .column("attname", NAME, row -> row.table().columnName(row.statistics().number()))
                .flags(false, "inherited")
                .column("null_frac", SqlType.FLOAT4, row -> (float) row.statistics().nullFraction())
                .column("avg_width", SqlType.INT4, row -> row.statistics().averageBytes())
                .column("n_distinct", SqlType.FLOAT4, row -> (float) row.statistics().distinct())
                .lookup(
                        "most_common_vals",
                        SqlType.TEXT.array(),
                        (objects, row) ->
                                list(
                                        row.statistics().commonValues(),
                                        common -> text(objects, row, common.value())))
                .column(
                        "most_common_freqs",
                        SqlType.FLOAT4.array(),
                        row ->
                                list(
                                        row.statistics().commonValues(),
                                        common -> (float) common.frequency()))
                .lookup(
                        "histogram_bounds",
                        SqlType.TEXT.array(),
                        (objects, row) ->
                                list(
                                        row.statistics().histogram(),
                                        bound -> text(objects, row, bound)))
                .nulls(SqlType.FLOAT4, "correlation")
                .nulls(SqlType.TEXT.array(), "most_common_elems")
                .nulls(SqlType.FLOAT4.array(), "most_common_elem_freqs", "elem_count_histogram")
                .build();
    }

    /// Statistics store the type without an enum's labels.
    private static SqlType shownType(AnalyzedColumn column) {
        SqlType declared = column.table().definition().column(column.statistics().number()).type();
        return declared.kind() == TypeKind.ENUM && declared.is(column.statistics().type())
                ? declared
                : column.statistics().type();
    }

    /// The statistics show values of the rows, so they need the privilege to read those.
    private static Stream<AnalyzedColumn> readableColumns(CatalogObjects objects) {
        SystemSession session = objects.session();
        Map<Integer, List<ColumnStatistics>> all = session.columnStatistics();
        return objects.tables()
                .filter(table -> current(objects, table).isPresent())
                .flatMap(table ->
                        all.getOrDefault(table.oid(), List.of()).stream()
                                .filter(column -> table.definition().position(column.number()) >= 0)
                                .filter(column ->
                                        session.access()
                                                .seesAllValues(table.definition(), column.number()))
                                .map(column -> new AnalyzedColumn(table, column)));
    }

    private static <T> @Nullable List<Object> list(List<T> items, Function<T, Object> shown) {
        return items.isEmpty() ? null : items.stream().map(shown).toList();
    }

    private static String text(CatalogObjects objects, AnalyzedColumn column, Object value) {
        return TextFormat.format(shownType(column), value, objects.session());
    }

    private static SystemTable<?> tableReads(String name, int oid) {
        return tables(name, oid)
                .nulls(INT8, "heap_blks_read", "heap_blks_hit", "idx_blks_read", "idx_blks_hit")
                .nulls(INT8, "toast_blks_read", "toast_blks_hit", "tidx_blks_read", "tidx_blks_hit")
                .build();
    }

    private static SystemTable<?> indexUse(String name, int oid) {
        return indexes(name, oid).nulls(INT8, "idx_scan", "idx_tup_read", "idx_tup_fetch").build();
    }

    private static SystemTable<?> indexReads(String name, int oid) {
        return indexes(name, oid).nulls(INT8, "idx_blks_read", "idx_blks_hit").build();
    }

    private static SystemTable.Builder<RelationInfo.Table> tables(String name, int oid) {
        return inPgCatalog(
                        name, oid, objects -> objects.tables().filter(_ -> !isOfSystemTables(name)))
                .column("relid", OID, RelationInfo::oid)
                .column("schemaname", NAME, row -> row.schema().name())
                .column("relname", NAME, RelationInfo::name);
    }

    private static SystemTable.Builder<RelationInfo.Index> indexes(String name, int oid) {
        return inPgCatalog(
                        name,
                        oid,
                        objects -> objects.indexes().filter(_ -> !isOfSystemTables(name)))
                .column("relid", OID, row -> row.table().oid())
                .column("indexrelid", OID, RelationInfo::oid)
                .column("schemaname", NAME, row -> row.schema().name())
                .column("relname", NAME, row -> row.table().name())
                .column("indexrelname", NAME, RelationInfo::name);
    }

    /// They are not stored, so these views are empty.
    private static boolean isOfSystemTables(String view) {
        return view.contains("_sys_");
    }
}
