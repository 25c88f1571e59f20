package io.capstan.sql.system;

import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.table.BatchRun;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.time.DateTimes;
import java.util.stream.Stream;

/// `capstan_batch_runs`. Only administrators see the runs of other roles.
final class BatchRunView {
    private BatchRunView() {}

    static SystemTable<?> table() {
        return SystemTable.inPgCatalog(
                        "capstan_batch_runs", 12_951, objects -> visible(objects.session()))
                .column("name", SqlType.TEXT, BatchRun::name)
                .lookup(
                        "owner",
                        SqlType.TEXT,
                        (objects, run) ->
                                objects.session().access().roles().shown(run.request().owner()))
                .column("relid", SqlType.OID, run -> run.request().tableOid())
                .column("query", SqlType.TEXT, run -> run.request().text())
                .column("finished", SqlType.BOOL, BatchRun::isFinished)
                .column("batches", SqlType.INT8, run -> run.totals().batches())
                .column("rows_read", SqlType.INT8, run -> run.totals().readRows())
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

    private static Stream<BatchRun> visible(SystemSession session) {
        SessionAccess access = session.access();
        return session.batchRuns().stream()
                .filter(run ->
                        access.isSuperuser()
                                || run.request().owner().equals(access.identity().role()));
    }
}
