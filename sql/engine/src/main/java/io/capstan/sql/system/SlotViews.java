package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;

import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.api.LogPosition;
import io.capstan.sql.api.ReplicationSlot;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.time.DateTimes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `pg_replication_slots` and `pg_stat_replication`, for the whole cluster. Their positions are
/// text; see `LogPositions`.
final class SlotViews {
    private record Slot(ReplicationSlot stored, Optional<SessionReport> user) {
        @Nullable Object processId() {
            return user.map(SessionReport::processId).orElse(null);
        }

        String confirmed() {
            return LogPosition.text(stored.confirmed());
        }

        SessionReport reader() {
            return user.orElseThrow();
        }
    }

    private SlotViews() {}

    static List<SystemTable<?>> all() {
        return List.of(slots(), readers());
    }

    private static Stream<Slot> slotsOf(SystemSession session) {
        return session.replicationSlots().stream()
                .map(slot ->
                        new Slot(
                                slot,
                                slot.user()
                                        .flatMap(user ->
                                                session.clusterActivity().sessions().stream()
                                                        .filter(report ->
                                                                report.asSlotUser().equals(user))
                                                        .findFirst())));
    }

    private static SystemTable<?> slots() {
        return inPgCatalog("pg_replication_slots", 12_257, objects -> slotsOf(objects.session()))
                .column("slot_name", SqlType.NAME, slot -> slot.stored().name())
                .column("plugin", SqlType.NAME, _ -> ReplicationSlot.PLUGIN)
                .column("slot_type", SqlType.TEXT, _ -> "logical")
                .column(
                        "datoid",
                        SqlType.OID,
                        slot -> ServerTables.databaseOid(slot.stored().database()))
                .column("database", SqlType.NAME, slot -> slot.stored().database())
                .column("temporary", SqlType.BOOL, slot -> slot.stored().isTemporary())
                .column("active", SqlType.BOOL, slot -> slot.user().isPresent())
                .column("active_pid", SqlType.INT4, Slot::processId)
                .nulls(SqlType.XID, "xmin", "catalog_xmin")
                .column(
                        "restart_lsn",
                        SqlType.TEXT,
                        slot -> slot.stored().loss().isPresent() ? null : slot.confirmed())
                .column("confirmed_flush_lsn", SqlType.TEXT, Slot::confirmed)
                .column(
                        "wal_status",
                        SqlType.TEXT,
                        slot -> slot.stored().loss().isPresent() ? "lost" : "reserved")
                .nulls(SqlType.INT8, "safe_wal_size")
                .column("two_phase", SqlType.BOOL, _ -> false)
                .build();
    }

    private static SystemTable<?> readers() {
        SystemTable.Builder<Slot> view =
                inPgCatalog(
                                "pg_stat_replication",
                                12_227,
                                objects ->
                                        slotsOf(objects.session())
                                                .filter(slot ->
                                                        slot.user()
                                                                .filter(user ->
                                                                        isStreaming(
                                                                                user,
                                                                                objects.session()))
                                                                .isPresent()))
                        .column("pid", SqlType.INT4, Slot::processId)
                        .nulls(SqlType.OID, "usesysid")
                        .column("usename", SqlType.NAME, slot -> slot.reader().user())
                        .column(
                                "application_name",
                                SqlType.TEXT,
                                slot -> slot.reader().application())
                        .column(
                                "client_addr",
                                SqlType.TEXT,
                                slot -> slot.reader().origin().clientAddress())
                        .nulls(SqlType.TEXT, "client_hostname")
                        .column(
                                "client_port",
                                SqlType.INT4,
                                slot -> slot.reader().origin().clientPort())
                        .column(
                                "backend_start",
                                SqlType.TIMESTAMPTZ,
                                slot -> DateTimes.fromUnixMicros(slot.reader().startMicros()))
                        .nulls(SqlType.XID, "backend_xmin")
                        .column("state", SqlType.TEXT, _ -> "streaming")
                        .column(
                                "sent_lsn",
                                SqlType.TEXT,
                                slot -> LogPosition.text(slot.stored().sent()));
        for (String step : List.of("write", "flush", "replay"))
            view.column(step + "_lsn", SqlType.TEXT, Slot::confirmed);
        return view.nulls(SqlType.INTERVAL, "write_lag", "flush_lag", "replay_lag")
                .zeros(SqlType.INT4, "sync_priority")
                .column("sync_state", SqlType.TEXT, _ -> "async")
                .nulls(SqlType.TIMESTAMPTZ, "reply_time")
                .build();
    }

    private static boolean isStreaming(SessionReport user, SystemSession viewer) {
        return user.progress().state() == SessionReport.State.ACTIVE
                && viewer.access().seesActivityOf(user.user());
    }
}
