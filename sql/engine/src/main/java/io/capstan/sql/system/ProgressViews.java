package io.capstan.sql.system;

import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.INT8;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.TEXT;

import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.table.write.CommandProgress;
import io.capstan.sql.table.write.CommandProgress.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `pg_stat_progress_copy` and `pg_stat_progress_create_index`, for the sessions of all nodes. Only
/// administrators see the details of other users' commands.
///
/// Tables have no pages, so the `blocks` of a scan are its rows.
final class ProgressViews {

    private record Row(SessionReport session, Report progress, boolean isVisible) {}

    private ProgressViews() {}

    static List<SystemTable<?>> all() {
        return List.of(copy(), createIndex());
    }

    private static SystemTable<?> copy() {
        return view("pg_stat_progress_copy", 12_336, true)
                .column("command", TEXT, detail(Report::command))
                .column("type", TEXT, detail(_ -> "PIPE"))
                .column("bytes_processed", INT8, detail(Report::detail))
                .column("bytes_total", INT8, detail(_ -> 0L))
                .column("tuples_processed", INT8, detail(Report::done))
                .column("tuples_excluded", INT8, detail(_ -> 0L))
                .build();
    }

    private static SystemTable<?> createIndex() {
        Predicate<String> waits = phase -> phase.startsWith("waiting");
        Predicate<String> scans = phase -> phase.contains("scanning");
        Predicate<String> loads = CommandProgress.LOADING::equals;
        return view("pg_stat_progress_create_index", 12_326, false)
                .column("index_relid", OID, detail(Report::indexOid))
                .column("command", TEXT, detail(Report::command))
                .column("phase", TEXT, detail(Report::phase))
                .column("lockers_total", INT8, during(waits, Report::total))
                .column("lockers_done", INT8, during(waits, Report::done))
                .column("current_locker_pid", INT8, during(waits, Report::detail))
                .column("blocks_total", INT8, during(scans, Report::total))
                .column("blocks_done", INT8, during(scans, Report::done))
                .column("tuples_total", INT8, during(loads, Report::total))
                .column("tuples_done", INT8, during(loads, Report::done))
                .column("partitions_total", INT8, detail(_ -> 0L))
                .column("partitions_done", INT8, detail(_ -> 0L))
                .build();
    }

    private static SystemTable.Builder<Row> view(String name, int oid, boolean ofCopies) {
        return SystemTable.inPgCatalog(name, oid, objects -> rows(objects, ofCopies))
                .column("pid", INT4, row -> row.session().processId())
                .column("datid", OID, row -> ServerTables.databaseOid(row.session().database()))
                .column("datname", NAME, row -> row.session().database())
                .column("relid", OID, detail(Report::tableOid));
    }

    private static Stream<Row> rows(CatalogObjects objects, boolean ofCopies) {
        SystemSession reader = objects.session();

        List<Row> rows = new ArrayList<>();
        for (SessionReport session : reader.clusterActivity().sessions()) {
            Report progress = session.work().command();
            if (progress != null
                    && progress.isCopy() == ofCopies
                    && !progress.command().startsWith("DROP"))
                rows.add(
                        new Row(session, progress, reader.access().seesActivityOf(session.user())));
        }
        return rows.stream();
    }

    private static Function<Row, @Nullable Object> detail(Function<Report, Object> getter) {
        return row -> row.isVisible() ? getter.apply(row.progress()) : null;
    }

    private static Function<Row, @Nullable Object> during(
            Predicate<String> phases, ToLongFunction<Report> count) {
        return detail(report -> phases.test(report.phase()) ? count.applyAsLong(report) : 0L);
    }
}
