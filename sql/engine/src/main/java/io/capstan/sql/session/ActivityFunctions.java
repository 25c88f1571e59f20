package io.capstan.sql.session;

import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.activity.Signal;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.ArrayValue;
import java.util.ArrayList;
import java.util.List;

/// The functions that find and stop other sessions, on any node.
record ActivityFunctions(SessionContext context, int processId) {
    /// How often `pg_terminate_backend` asks whether the session has ended.
    private static final long POLL_MILLIS = 100;

    static void register(FunctionRegistry registry) {
        registry.scalar("pg_blocking_pids(int4) int4[]", call -> of(call).blockers());
        registry.scalar("pg_cancel_backend(int4) bool", call -> of(call).send(false));
        registry.scalar("pg_terminate_backend(int4) bool", call -> of(call).send(true));
        registry.scalar(
                "pg_terminate_backend(int4, int8) bool",
                call -> of(call).terminateWithin(call.int8(1)));
        // Each statement has a snapshot of its own anyway.
        registry.scalar("pg_stat_clear_snapshot() void", _ -> "");
    }

    private static ActivityFunctions of(Arguments call) {
        return new ActivityFunctions(SessionFunctions.context(call), call.int4(0));
    }

    private ArrayValue blockers() {
        List<Object> pids = new ArrayList<>();
        for (int pid : context.shown().clusterActivity().conflicts().blockersOf(processId))
            pids.add((long) pid);
        return ArrayValue.of(pids);
    }

    private boolean send(boolean terminates) {
        context.statement().forbidRepetition();
        boolean isAdministrator = context.access().isSuperuser();
        var signal =
                new Signal(
                        processId,
                        terminates,
                        isAdministrator ? context.access().user() : sender(),
                        isAdministrator);
        return switch (context.shown().clusterActivity().send(signal)) {
            case DELIVERED -> {
                context.deadline().check(); // The signal may be for this session.
                yield true;
            }
            case NOT_FOUND -> warn("PID " + processId + " is not a PostgreSQL backend process");
            case FORBIDDEN ->
                    throw new SqlException(
                                    SqlState.INSUFFICIENT_PRIVILEGE,
                                    "permission denied: session "
                                            + processId
                                            + " belongs to another user")
                            .withHint("Stopping it needs administer on *.");
        };
    }

    /// The user of the other session if this one may act for it, and otherwise a name that no user
    /// has.
    private String sender() {
        SessionAccess access = context.access();
        return context.shown().clusterActivity().sessions().stream()
                .filter(other -> other.processId() == processId)
                .map(SessionReport::user)
                .filter(user ->
                        !access.isSuperuserLogin(user)
                                && (access.identity().hasPrivilegesOf(user)
                                        || access.identity()
                                                .hasPrivilegesOf(RoleGraph.SIGNAL_BACKEND)))
                .findFirst()
                .orElse("");
    }

    private boolean terminateWithin(long timeoutMillis) {
        if (timeoutMillis < 0)
            throw new SqlException(
                    SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "\"timeout\" must not be negative");
        if (!send(true)) return false;
        long startMicros = context.environment().unixMicros();
        while (timeoutMillis > 0 && context.shown().clusterActivity().stillExists(processId)) {
            if ((context.environment().unixMicros() - startMicros) / 1000 >= timeoutMillis)
                return warn(
                        "backend with PID "
                                + processId
                                + " did not terminate within "
                                + timeoutMillis
                                + " milliseconds");
            context.deadline().sleep(Math.min(timeoutMillis, POLL_MILLIS));
        }
        return true;
    }

    private boolean warn(String message) {
        context.settings().notice(Notice.warning(SqlState.WARNING, message));
        return false;
    }
}
