package io.capstan.sql.system;

import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.INT8;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.TEXT;
import static io.capstan.sql.type.SqlType.TIMESTAMPTZ;
import static io.capstan.sql.type.SqlType.XID;

import io.capstan.sql.activity.ClusterActivity;
import io.capstan.sql.activity.LockGroup;
import io.capstan.sql.activity.LockTarget;
import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.activity.SessionReport.Wait;
import io.capstan.sql.type.time.DateTimes;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `pg_stat_activity`: the sessions of all nodes. What the sessions of other users do is shown only
/// to administrators.
final class ActivityView {
    private record Row(SessionReport session, boolean isVisible, Wait waitsFor) {}

    private ActivityView() {}

    static SystemTable<?> table() {
        return SystemTable.inPgCatalog("pg_stat_activity", 12_222, ActivityView::rows)
                .column("datid", OID, row -> ServerTables.databaseOid(row.session().database()))
                .column("datname", NAME, row -> row.session().database())
                .column("pid", INT4, row -> row.session().processId())
                .nulls(INT4, "leader_pid")
                .lookup(
                        "usesysid",
                        OID,
                        (objects, row) -> ServerTables.roleOid(objects, row.session().user()))
                .column("usename", NAME, row -> row.session().user())
                .column("application_name", TEXT, row -> row.session().application())
                .column("client_addr", TEXT, detail(row -> orNull(origin(row).clientAddress())))
                .nulls(TEXT, "client_hostname")
                .column("client_port", INT4, detail(ActivityView::clientPort))
                .column("backend_start", TIMESTAMPTZ, time(SessionReport::startMicros))
                .column("xact_start", TIMESTAMPTZ, time(s -> s.progress().transactionStartMicros()))
                .column("query_start", TIMESTAMPTZ, time(s -> s.progress().queryStartMicros()))
                .column("state_change", TIMESTAMPTZ, time(s -> s.progress().stateChangeMicros()))
                .column("wait_event_type", TEXT, detail(row -> waitEventType(row.waitsFor())))
                .column("wait_event", TEXT, detail(row -> waitEvent(row.waitsFor())))
                .column("state", TEXT, detail(ActivityView::state))
                .nulls(XID, "backend_xid", "backend_xmin")
                .nulls(INT8, "query_id")
                .column("query", TEXT, ActivityView::query)
                .column("backend_type", TEXT, detail(_ -> "client backend"))
                .column("node", TEXT, row -> orNull(origin(row).node()))
                .build();
    }

    private static Stream<Row> rows(CatalogObjects objects) {
        SystemSession reader = objects.session();

        return reader.clusterActivity().sessions().stream()
                .map(session ->
                        new Row(
                                session,
                                reader.access().seesActivityOf(session.user()),
                                waitOf(session, reader.clusterActivity())));
    }

    /// Only the locks of the others tell whether a slow commit waits for one of them.
    private static Wait waitOf(SessionReport session, ClusterActivity cluster) {
        if (session.waitsFor() != Wait.COMMIT) return session.waitsFor();
        int pid = session.processId();
        return cluster.sessionsWithLocks().stream()
                .filter(other -> other.processId() == pid)
                .flatMap(same -> same.locks().stream())
                .filter(group -> group.status() == LockGroup.Status.AWAITED)
                .filter(group ->
                        group.keys().anyMatch(key -> cluster.conflicts().isBlockedAt(pid, key)))
                .map(group -> LockTarget.of(group.target()).waitFor())
                .findFirst()
                .orElse(Wait.COMMIT);
    }

    private static Function<Row, @Nullable Object> detail(Function<Row, @Nullable Object> getter) {
        return row -> row.isVisible() ? getter.apply(row) : null;
    }

    private static Function<Row, @Nullable Object> time(ToLongFunction<SessionReport> unixMicros) {
        return detail(row -> timestamp(unixMicros.applyAsLong(row.session())));
    }

    static @Nullable Long timestamp(long unixMicros) {
        return unixMicros == 0 ? null : DateTimes.fromUnixMicros(unixMicros);
    }

    private static SessionReport.Origin origin(Row row) {
        return row.session().origin();
    }

    private static @Nullable Integer clientPort(Row row) {
        return origin(row).clientPort() == 0 ? null : origin(row).clientPort();
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    private static String query(Row row) {
        return row.isVisible() ? row.session().progress().query() : "<insufficient privilege>";
    }

    private static String state(Row row) {
        return switch (row.session().progress().state()) {
            case ACTIVE -> "active";
            case IDLE -> "idle";
            case IDLE_IN_TRANSACTION -> "idle in transaction";
            case IDLE_IN_FAILED_TRANSACTION -> "idle in transaction (aborted)";
        };
    }

    private static @Nullable String waitEventType(Wait wait) {
        return switch (wait) {
            case NOTHING -> null;
            case CLIENT -> "Client";
            case SLEEP -> "Timeout";
            case ROW_LOCK, RELATION_LOCK, ADVISORY_LOCK, CATALOG_LOCK -> "Lock";
            case COMMIT -> "IPC";
        };
    }

    /// For a lock, this is also its `locktype`.
    static @Nullable String waitEvent(Wait wait) {
        return switch (wait) {
            case NOTHING -> null;
            case CLIENT -> "ClientRead";
            case SLEEP -> "PgSleep";
            case ROW_LOCK -> "tuple";
            case RELATION_LOCK -> "relation";
            case ADVISORY_LOCK -> "advisory";
            case CATALOG_LOCK -> "object";
            case COMMIT -> "SyncRep";
        };
    }
}
