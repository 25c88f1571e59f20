package io.capstan.sql.session;

import io.capstan.sql.activity.SessionDirectory;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.network.Inet;
import io.capstan.sql.type.network.InetText;
import io.capstan.sql.type.time.DateTimes;
import io.capstan.sql.type.time.Interval;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The functions with which triggers record who changed a row, and monitors ask about the node: the
/// ends of the connection, the number of the transaction, and the node's start.
final class ConnectionFunctions {
    private ConnectionFunctions() {}

    static void register(FunctionRegistry registry) {
        FunctionRegistry stable = registry.stable();
        recorded(stable, "inet_client_addr() inet", call -> address(directory(call).client()));
        recorded(stable, "inet_client_port() int4", call -> port(directory(call).client()));
        recorded(stable, "inet_server_addr() inet", call -> address(directory(call).server()));
        recorded(stable, "inet_server_port() int4", call -> port(directory(call).server()));
        for (String name : List.of("pg_postmaster_start_time", "pg_conf_load_time"))
            recorded(
                    stable,
                    name + "() timestamptz",
                    call ->
                            DateTimes.fromUnixMicros(
                                    SessionFunctions.context(call).nodeStartMicros()));
        registry.volatileResult()
                .setReturning(
                        "capstan_last_read() (level text, staleness interval)",
                        call -> lastRead(call).iterator());
        // They can commit, so neither a plan nor the event loop may call them.
        for (String name : List.of("txid_current", "pg_current_xact_id")) {
            registry.volatileResult()
                    .scalar(
                            name + "() int8",
                            call -> SessionFunctions.context(call).state().ids().number());
            registry.volatileResult()
                    .scalar(name + "_if_assigned() int8", ConnectionFunctions::numberIfAssigned);
        }
    }

    /// Registers a function whose result belongs to one session or node. The replay of a tentative
    /// transaction has another, and so takes the recorded result.
    static void recorded(
            FunctionRegistry registry,
            String signature,
            Function<Arguments, @Nullable Object> function) {
        registry.scalar(
                signature,
                call ->
                        SessionFunctions.context(call)
                                .side()
                                .sessionValue(
                                        call.call().name(),
                                        call.call().resultType(),
                                        () -> function.apply(call)));
    }

    private static @Nullable Long numberIfAssigned(Arguments call) {
        TransactionState state = SessionFunctions.context(call).state();
        SqlTransaction transaction = state.started();
        return transaction != null && transaction.writesOrLocks()
                ? Long.valueOf(state.ids().number())
                : state.ids().numberIfAssigned();
    }

    private static SessionDirectory directory(Arguments call) {
        return SessionFunctions.context(call).directory();
    }

    private static @Nullable Inet address(SessionDirectory.Endpoint end) {
        return InetText.parse(end.address().replaceFirst("%.*", ""), false);
    }

    private static @Nullable Long port(SessionDirectory.Endpoint end) {
        return end.port() == 0 ? null : Long.valueOf(end.port());
    }

    private static List<RecordValue> lastRead(Arguments call) {
        return SessionFunctions.context(call).database().reads().last().stream()
                .map(receipt ->
                        call.record(
                                receipt.level().toString(),
                                receipt.staleness()
                                        .map(age -> new Interval(0, 0, age.toNanos() / 1000))
                                        .orElse(null)))
                .toList();
    }
}
