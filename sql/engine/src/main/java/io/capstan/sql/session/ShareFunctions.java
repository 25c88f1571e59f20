package io.capstan.sql.session;

import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.cell.CounterBound;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.BoundText;
import io.capstan.sql.table.KeyFormat;
import io.capstan.sql.table.available.AllReplicas;
import io.capstan.sql.table.available.TableShares;
import io.capstan.sql.type.RecordValue;
import java.util.Locale;
import java.util.stream.Stream;

/// `capstan_shares` and `capstan_recount`, for the bounded counters of a table.
final class ShareFunctions {
    private ShareFunctions() {}

    static void register(FunctionRegistry registry) {
        registry.volatileResult()
                .setReturning(
                        "capstan_shares(regclass) (key text, column_name text, node text, state text, amount numeric)",
                        call -> shares(call).iterator());
        registry.volatileResult().scalar("capstan_recount(regclass) int8", ShareFunctions::recount);
    }

    private static TableDefinition tableOf(Arguments call) {
        SessionContext context = SessionFunctions.context(call);
        context.deadline().requireThread();
        TableDefinition table =
                context.statement()
                        .namesForFunction()
                        .catalog()
                        .object(TableDefinition.class, call.int4(0))
                        .filter(found -> !CounterBound.allOf(found).isEmpty())
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.WRONG_OBJECT_TYPE,
                                        "%s has no shares, because it has no counter with a CHECK",
                                        call.formatted(0)));
        // This verifies the definition, as for a query of the table.
        var _ = context.transaction().rows(table);
        return table;
    }

    private static Stream<RecordValue> shares(Arguments call) {
        SessionContext context = SessionFunctions.context(call);
        TableDefinition table = tableOf(call);
        SessionAccess access = context.access();
        if (!access.isSuperuser())
            ChangeFunction.requireAllRows(access, access.rights(), table, "its shares");
        var keys =
                new BoundText(
                        KeyFormat.of(table, table.primaryKey().orElseThrow()), call.context());
        return new TableShares(context.database(), table)
                .list(context.transaction().levels().outsideSnapshots())
                .map(share ->
                        call.record(
                                keys.of(share.key()),
                                share.column().name(),
                                share.node(),
                                share.state().name().toLowerCase(Locale.ROOT),
                                share.amount().setScale(Math.max(0, share.amount().scale()))));
    }

    private static Object recount(Arguments call) {
        SessionContext context = SessionFunctions.context(call);
        TableDefinition table = tableOf(call);
        SessionAccess access = context.access();
        if (!access.isSuperuser() && !access.rights().administers(table))
            throw access.denial("must be owner of table " + table.name());
        context.requireReadWrite("capstan_recount()");
        return AllReplicas.need(
                "a recount", table, () -> new TableShares(context.database(), table).tend(true));
    }
}
