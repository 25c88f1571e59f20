package io.capstan.sql.session;

import io.capstan.sql.access.FeedRights;
import io.capstan.sql.access.PastAccess;
import io.capstan.sql.access.Rights;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.api.SqlChanges;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.type.RecordValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/// `capstan_changes`, which reads the next part of a table's feed. The session keeps nothing
/// between two calls.
///
/// Only the last row has the next cursor, so a query that stops early cannot skip changes.
final class ChangeFunction {
    private static final long MAX_WAIT_MILLIS = 60_000;

    private ChangeFunction() {}

    static void register(FunctionRegistry registry) {
        registry.volatileResult()
                .acceptingNulls()
                .setReturning(
                        "capstan_changes(regclass, text, interval?) (change json, cursor text, resolved int8, more bool)",
                        call -> rows(call).iterator());
    }

    private static List<RecordValue> rows(Arguments call) {
        if (Arrays.asList(call.all()).contains(null))
            throw new SqlException(
                            SqlState.NULL_VALUE_NOT_ALLOWED,
                            "the arguments of capstan_changes cannot be NULL")
                    .withHint("Begin with 'scan' or 'now' in place of a cursor.");
        SqlChanges.Page page = read(call, SessionFunctions.context(call));
        call.context().reserveValue(page.changes().stream().mapToLong(String::length).sum());
        List<RecordValue> rows = new ArrayList<>();
        for (String change : page.changes()) rows.add(call.record(change, null, null, null));
        Long resolved = page.resolved().isPresent() ? page.resolved().getAsLong() : null;
        rows.add(call.record(null, page.cursor(), resolved, page.hasMore()));
        return rows;
    }

    private static SqlChanges.Page read(Arguments call, SessionContext context) {
        TableDefinition table =
                context.statement()
                        .namesForFunction()
                        .catalog()
                        .object(TableDefinition.class, call.int4(0))
                        .filter(found -> !found.storage().isTemporary())
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.WRONG_OBJECT_TYPE,
                                        "%s has no feed, because it is not a permanent SQL table",
                                        call.formatted(0)));
        String database = context.database().name();
        context.transaction().useRows(table);
        var wanted =
                new SqlChanges.Wanted(
                        database,
                        table.oid(),
                        call.text(1),
                        context.statement().exportSnapshot(),
                        waitMillis(call),
                        hiddenColumns(context, table),
                        call.context()::reserveValue);
        SessionAccess access = context.access();
        requireAllRows(access, access.rights(), table, "a feed");
        SqlChanges.Page page =
                SessionFunctions.values(call).changes().read(wanted, context.deadline());
        // The page may have changes from after the snapshot, and so from after a revocation.
        if (access.isSuperuser()) return page;
        Rights newest = access.rights().in(context.statement().newestCatalogOf(database));
        requireAllRows(access, newest, table, "a feed");
        SqlTransaction start =
                SqlTransaction.withSnapshot(
                        context.state().parts(),
                        SessionFunctions.values(call).changes().startOf(wanted));
        try {
            new PastAccess(access, start, false).requireFeed(newest, table);
        } finally {
            start.rollback();
        }
        return page;
    }

    /// Today's privileges say nothing about a column that only the past has.
    private static IntPredicate hiddenColumns(SessionContext context, TableDefinition table) {
        if (context.access().isSuperuser()) return _ -> false;
        SqlCatalog newest = context.statement().newestCatalogOf(context.database().name());
        TableDefinition today = newest.object(TableDefinition.class, table.oid()).orElse(table);
        if (context.access().rights().in(newest).administers(today)) return _ -> false;
        return number -> number <= today.lastColumnNumber() && today.position(number) < 0;
    }

    private static long waitMillis(Arguments call) {
        if (!call.has(2)) return 0;
        long millis = call.interval(2).microsBeyondDays() / 1000;
        if (call.interval(2).wholeDays() != 0 || millis < 0 || millis > MAX_WAIT_MILLIS)
            throw SqlErrors.of(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "capstan_changes can wait for 0 to %s seconds",
                    MAX_WAIT_MILLIS / 1000);
        return millis;
    }

    static void requireAllRows(
            SessionAccess access, Rights held, TableDefinition table, String what) {
        if (access.isSuperuser()) return;
        var rights = new FeedRights(held);
        if (!rights.maySelect(table.oid()))
            throw access.denial("permission denied for table " + table.name());
        if (rights.isLimitedByPolicies(table.oid()))
            throw access.denial(
                            "row-level security hides rows of table "
                                    + table.name()
                                    + ", and "
                                    + what
                                    + " would show them")
                    .withHint("Use a role with BYPASSRLS.");
    }
}
