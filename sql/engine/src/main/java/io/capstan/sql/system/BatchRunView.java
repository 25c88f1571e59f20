package io.capstan.sql.system;

import io.capstan.sql.access.BatchRunRights;
import io.capstan.sql.table.BatchRun;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.time.DateTimes;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `capstan_batch_runs`. Only administrators see the runs of other roles.
final class BatchRunView {
    private BatchRunView() {}

    static SystemTable<?> table() {
        return SystemTable.inPgCatalog("capstan_batch_runs", 12_951, objects -> visible(objects))
                .column("name", SqlType.TEXT, BatchRun::name)
                .lookup("owner", SqlType.TEXT, BatchRunView::owner)
                .column("relid", SqlType.OID, run -> run.request().tableOid())
                .column("query", SqlType.TEXT, run -> run.request().text())
                .column("finished", SqlType.BOOL, BatchRun::isFinished)
                .lookup("batches", SqlType.INT8, ofRowsRead(BatchRun.Totals::batches))
                .lookup("rows_read", SqlType.INT8, ofRowsRead(BatchRun.Totals::readRows))
                .column("rows_changed", SqlType.INT8, run -> run.totals().changedRows())
                .column(
                        "started",
                        SqlType.TIMESTAMPTZ,
                        run -> DateTimes.fromUnixMicros(run.totals().startMicros()))
                .column(
                        "updated",
                        SqlType.TIMESTAMPTZ,
                        run -> DateTimes.fromUnixMicros(run.totals().lastMicros()))
                .build();
    }

    private static Stream<BatchRun> visible(CatalogObjects objects) {
        return objects.session().batchRuns().stream().filter(rights(objects)::sees);
    }

    private static @Nullable String owner(CatalogObjects objects, BatchRun run) {
        return rights(objects)
                .presentOwner(run)
                .map(objects.session().access().roles()::shown)
                .orElse(null);
    }

    /// For a total that tells how many rows the run has read.
    private static BiFunction<CatalogObjects, BatchRun, @Nullable Object> ofRowsRead(
            ToLongFunction<BatchRun.Totals> total) {
        return (objects, run) ->
                rights(objects).seesRowsRead(run) ? total.applyAsLong(run.totals()) : null;
    }

    private static BatchRunRights rights(CatalogObjects objects) {
        return new BatchRunRights(objects.session().access());
    }
}
