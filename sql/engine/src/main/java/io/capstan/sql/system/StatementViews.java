package io.capstan.sql.system;

import static io.capstan.sql.type.SqlType.FLOAT8;
import static io.capstan.sql.type.SqlType.INT8;
import static io.capstan.sql.type.SqlType.NUMERIC;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.TEXT;
import static io.capstan.sql.type.SqlType.TIMESTAMPTZ;

import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.activity.ClusterActivity;
import io.capstan.sql.activity.StatementKey;
import io.capstan.sql.activity.StatementReport;
import io.capstan.sql.activity.StatementTotals;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/// `pg_stat_statements`, with the totals of all nodes. Only administrators see the texts and ids of
/// other users' statements. The columns about PostgreSQL's buffers, log and compiler are 0.
final class StatementViews {
    private record Row(StatementTotals totals, boolean isVisible) {}

    private StatementViews() {}

    static List<SystemTable<?>> all() {
        return List.of(statements(), info());
    }

    static void register(FunctionRegistry registry) {
        registry.volatileResult()
                .scalar("pg_stat_statements_reset(oid?, oid?, int8?) void", StatementViews::reset);
    }

    private static SystemTable<?> statements() {
        SystemTable.Builder<Row> view =
                SystemTable.inPgCatalog("pg_stat_statements", 12_901, StatementViews::rows)
                        .lookup(
                                "userid",
                                OID,
                                (objects, row) ->
                                        ServerTables.roleOid(objects, row.totals().key().user()))
                        .column(
                                "dbid",
                                OID,
                                row -> ServerTables.databaseOid(row.totals().key().database()))
                        .flags(true, "toplevel")
                        .column(
                                "queryid",
                                INT8,
                                row -> row.isVisible() ? row.totals().key().queryId() : null)
                        .column(
                                "query",
                                TEXT,
                                row ->
                                        row.isVisible()
                                                ? row.totals().query()
                                                : "<insufficient privilege>");
        addZeros(
                view,
                "plans total_plan_time min_plan_time max_plan_time mean_plan_time stddev_plan_time");
        view.column("calls", INT8, row -> row.totals().calls())
                .column(
                        "total_exec_time",
                        FLOAT8,
                        row -> (double) row.totals().totalMicros() / 1000)
                .column("min_exec_time", FLOAT8, row -> (double) row.totals().minMicros() / 1000)
                .column("max_exec_time", FLOAT8, row -> (double) row.totals().maxMicros() / 1000)
                .column("mean_exec_time", FLOAT8, row -> row.totals().meanMicros() / 1000)
                .column(
                        "stddev_exec_time",
                        FLOAT8,
                        row -> row.totals().standardDeviationMicros() / 1000)
                .column("rows", INT8, row -> row.totals().rows());
        addZeros(
                view,
                """
                shared_blks_hit shared_blks_read shared_blks_dirtied shared_blks_written \
                local_blks_hit local_blks_read local_blks_dirtied local_blks_written \
                temp_blks_read temp_blks_written blk_read_time blk_write_time temp_blk_read_time \
                temp_blk_write_time wal_records wal_fpi wal_bytes jit_functions \
                jit_generation_time jit_inlining_count jit_inlining_time jit_optimization_count \
                jit_optimization_time jit_emission_count jit_emission_time\
                """);
        return view.build();
    }

    private static void addZeros(SystemTable.Builder<Row> view, String names) {
        for (String name : names.split(" ", -1)) {
            if (name.endsWith("_time")) view.constant(name, FLOAT8, 0.0);
            else if (name.endsWith("_bytes")) view.constant(name, NUMERIC, BigDecimal.ZERO);
            else view.constant(name, INT8, 0L);
        }
    }

    private static SystemTable<?> info() {
        return SystemTable.inPgCatalog(
                        "pg_stat_statements_info",
                        12_902,
                        objects -> Stream.of(objects.session().clusterActivity().statements()))
                .column("dealloc", INT8, StatementReport::evictions)
                .column(
                        "stats_reset",
                        TIMESTAMPTZ,
                        report -> ActivityView.timestamp(report.resetMicros()))
                .build();
    }

    private static Stream<Row> rows(CatalogObjects objects) {
        SystemSession reader = objects.session();

        return reader.clusterActivity().statements().statements().stream()
                .map(totals ->
                        new Row(totals, reader.access().seesActivityOf(totals.key().user())));
    }

    /// An insecure cluster lets any name log in, and `pg_roles` does not list such users.
    static Optional<String> userWithoutRole(SystemSession reader, long oid) {
        if (reader.isSecure() || !RoleGraph.isDerived(oid)) return Optional.empty();
        return reader.clusterActivity().statements().statements().stream()
                .map(totals -> totals.key().user())
                .filter(user -> RoleGraph.oid(user) == oid)
                .findFirst();
    }

    private static boolean isAdministrator(SystemSession session) {
        return session.access().isSuperuser();
    }

    private static String reset(Arguments call) {
        CatalogObjects objects = CatalogObjects.of(call.context());
        if (!isAdministrator(objects.session()))
            throw new SqlException(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "permission denied for function pg_stat_statements_reset");
        ClusterActivity cluster = objects.session().clusterActivity();
        long queryId = call.count() > 2 ? call.int8(2) : 0;
        for (String user :
                names(call, 0, StatementKey::user, name -> ServerTables.roleOid(objects, name)))
            for (String database :
                    names(call, 1, StatementKey::database, ServerTables::databaseOid))
                cluster.resetStatements(
                        new StatementKey(user, database, queryId),
                        call.context().clockUnixMicros());
        return "";
    }

    /// The names among the statements that have the argument as their oid; the empty one for 0.
    private static List<String> names(
            Arguments call,
            int argument,
            Function<StatementKey, String> name,
            ToIntFunction<String> oid) {
        if (call.count() <= argument || call.int8(argument) == 0) return List.of("");
        ClusterActivity cluster = CatalogObjects.of(call.context()).session().clusterActivity();
        return cluster.statements().statements().stream()
                .map(totals -> name.apply(totals.key()))
                .distinct()
                .filter(each -> oid.applyAsInt(each) == call.int8(argument))
                .toList();
    }
}
