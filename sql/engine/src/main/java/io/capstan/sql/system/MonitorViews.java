package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.BOOL;
import static io.capstan.sql.type.SqlType.FLOAT8;
import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.INT8;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.NUMERIC;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.TEXT;
import static io.capstan.sql.type.SqlType.TIMESTAMPTZ;

import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.table.statistics.DatabaseCounters;
import io.capstan.sql.table.statistics.DatabaseCounters.Counter;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.time.DateTimes;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The views and functions that monitors of PostgreSQL read.
///
/// Capstan has no checkpoints, standbys or write-ahead log in PostgreSQL's sense, so what counts
/// their work is 0. What does happen here, but is not counted, is NULL.
final class MonitorViews {
    private record Counted(String database, DatabaseCounters counters) {
        /// NULL until it or a related counter has counted. Earlier releases had only NULL, so
        /// queries divide by their sum without a guard.
        @Nullable Long count(Counter counter) {
            List<Counter> related =
                    switch (counter) {
                        case COMMITS, ROLLBACKS, DEADLOCKS ->
                                List.of(Counter.COMMITS, Counter.ROLLBACKS);
                        case INSERTED_ROWS, UPDATED_ROWS, DELETED_ROWS ->
                                List.of(
                                        Counter.INSERTED_ROWS,
                                        Counter.UPDATED_ROWS,
                                        Counter.DELETED_ROWS);
                        default -> List.of(counter);
                    };
            return related.stream().anyMatch(each -> counters.get(each) != 0)
                    ? counters.get(counter)
                    : null;
        }
    }

    private MonitorViews() {}

    static List<SystemTable<?>> all() {
        return List.of(
                pgStatDatabase(),
                conflicts(),
                backgroundWriter(),
                archiver(),
                writeAheadLog(),
                encryption());
    }

    static void register(FunctionRegistry registry) {
        registry.stable()
                .forTypes("receive", "replay")
                .scalar("pg_last_wal_T_lsn() pg_lsn", _ -> null);
        registry.stable().scalar("pg_last_xact_replay_timestamp() timestamptz", _ -> null);
        String files = "() (name text, size int8, modification timestamptz)";
        registry.stable().setReturning("pg_ls_waldir" + files, MonitorViews::logFiles);
        // No segment ever waits for an archiver.
        registry.stable()
                .setReturning("pg_ls_archive_statusdir" + files, _ -> Collections.emptyIterator());
        registry.stable().forTypes("age", "mxid_age").scalar("T(xid) int4", MonitorViews::age);
        registry.forTypes("-", "pg_wal_lsn_diff")
                .scalar(
                        "T(pg_lsn, pg_lsn) numeric",
                        a -> unsigned(a.int8(0)).subtract(unsigned(a.int8(1))));
    }

    private static Iterator<RecordValue> logFiles(Arguments a) {
        SystemSession session = CatalogObjects.of(a.context()).session();
        if (!session.access().isSuperuser()
                && !session.access().identity().hasPrivilegesOf("pg_monitor"))
            throw session.access().denial("permission denied for function pg_ls_waldir");
        return session.logFiles().stream()
                .map(file ->
                        a.record(
                                file.name(),
                                file.sizeBytes(),
                                DateTimes.fromUnixMicros(file.modifiedUnixMicros())))
                .iterator();
    }

    /// Monitors ask how near `datfrozenxid` and its like, which are 0, are to wrapping around.
    /// Nothing here does.
    private static long age(Arguments a) {
        if (a.int8(0) != 0) throw SqlException.unsupported("the age of a row's version");
        return 0;
    }

    private static BigDecimal unsigned(long position) {
        return new BigDecimal(Long.toUnsignedString(position));
    }

    private static SystemTable<?> pgStatDatabase() {
        return withStart(
                databases("pg_stat_database", 12_266)
                        .lookup(
                                "numbackends",
                                INT4,
                                (objects, row) ->
                                        objects.session().clusterActivity().sessions().stream()
                                                .filter(session ->
                                                        session.database().equals(row.database()))
                                                .count())
                        .column("xact_commit", INT8, count(Counter.COMMITS))
                        .column("xact_rollback", INT8, count(Counter.ROLLBACKS))
                        .nulls(INT8, "blks_read", "blks_hit")
                        .column("tup_returned", INT8, count(Counter.SELECTED_ROWS))
                        .column("tup_fetched", INT8, count(Counter.SELECTED_ROWS))
                        .column("tup_inserted", INT8, count(Counter.INSERTED_ROWS))
                        .column("tup_updated", INT8, count(Counter.UPDATED_ROWS))
                        .column("tup_deleted", INT8, count(Counter.DELETED_ROWS))
                        .zeros(INT8, "conflicts")
                        .column("temp_files", INT8, count(Counter.TEMPORARY_FILES))
                        .column("temp_bytes", INT8, count(Counter.TEMPORARY_BYTES))
                        .column("deadlocks", INT8, count(Counter.DEADLOCKS))
                        .nulls(INT8, "checksum_failures")
                        .nulls(TIMESTAMPTZ, "checksum_last_failure")
                        .nulls(FLOAT8, "blk_read_time", "blk_write_time")
                        .nulls(FLOAT8, "session_time")
                        .column(
                                "active_time",
                                FLOAT8,
                                row -> {
                                    Long micros = row.count(Counter.ACTIVE_MICROS);
                                    return micros == null ? null : micros.doubleValue() / 1000;
                                })
                        .nulls(FLOAT8, "idle_in_transaction_time")
                        .column("sessions", INT8, count(Counter.SESSIONS))
                        .nulls(INT8, "sessions_abandoned", "sessions_fatal", "sessions_killed"));
    }

    private static Function<Counted, @Nullable Object> count(Counter counter) {
        return row -> row.count(counter);
    }

    private static SystemTable<?> conflicts() {
        return databases("pg_stat_database_conflicts", 12_271)
                .zeros(
                        INT8,
                        "confl_tablespace",
                        "confl_lock",
                        "confl_snapshot",
                        "confl_bufferpin",
                        "confl_deadlock")
                .build();
    }

    private static SystemTable<?> backgroundWriter() {
        return withStart(
                oneRow("pg_stat_bgwriter", 12_289)
                        .zeros(INT8, "checkpoints_timed", "checkpoints_req")
                        .zeros(FLOAT8, "checkpoint_write_time", "checkpoint_sync_time")
                        .zeros(INT8, "buffers_checkpoint", "buffers_clean", "maxwritten_clean")
                        .zeros(INT8, "buffers_backend", "buffers_backend_fsync", "buffers_alloc"));
    }

    private static SystemTable<?> archiver() {
        SystemTable.Builder<?> view = oneRow("pg_stat_archiver", 12_285);
        for (String outcome : List.of("archived", "failed"))
            view.zeros(INT8, outcome + "_count")
                    .nulls(TEXT, "last_" + outcome + "_wal")
                    .nulls(TIMESTAMPTZ, "last_" + outcome + "_time");
        return withStart(view);
    }

    private static SystemTable<?> writeAheadLog() {
        return withStart(
                oneRow("pg_stat_wal", 12_293)
                        .zeros(INT8, "wal_records", "wal_fpi")
                        .zeros(NUMERIC, "wal_bytes")
                        .zeros(INT8, "wal_buffers_full", "wal_write", "wal_sync")
                        .zeros(FLOAT8, "wal_write_time", "wal_sync_time"));
    }

    /// A secure cluster requires TLS, and any other declines it.
    private static SystemTable<?> encryption() {
        return inPgCatalog(
                        "pg_stat_ssl",
                        12_249,
                        objects -> objects.session().clusterActivity().sessions().stream())
                .column("pid", INT4, SessionReport::processId)
                .lookup("ssl", BOOL, (objects, _) -> objects.session().isSecure())
                .nulls(TEXT, "version", "cipher")
                .nulls(INT4, "bits")
                .nulls(TEXT, "client_dn")
                .nulls(NUMERIC, "client_serial")
                .nulls(TEXT, "issuer_dn")
                .build();
    }

    private static SystemTable.Builder<Counted> databases(String view, int oid) {
        return inPgCatalog(
                        view,
                        oid,
                        objects ->
                                objects.session().databases().stream()
                                        .map(name ->
                                                new Counted(
                                                        name, objects.session().counters(name))))
                .column("datid", OID, row -> ServerTables.databaseOid(row.database()))
                .column("datname", NAME, Counted::database);
    }

    private static SystemTable.Builder<String> oneRow(String view, int oid) {
        return inPgCatalog(view, oid, _ -> Stream.of(view));
    }

    private static <T> SystemTable<T> withStart(SystemTable.Builder<T> view) {
        return view.lookup(
                        "stats_reset",
                        TIMESTAMPTZ,
                        (objects, _) ->
                                DateTimes.fromUnixMicros(objects.session().nodeStartMicros()))
                .build();
    }
}
