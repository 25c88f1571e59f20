package io.capstan.sql.session;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.session.setting.Settings;
import io.capstan.sql.store.KvException;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.time.DateTimes;
import io.capstan.sql.type.time.Interval;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// AS OF SYSTEM TIME: the read-only transactions through which a session reads the past. Each has
/// the catalog of its time too, so tables can be read that were dropped or changed since.
///
/// Those of queries stay open until the session's own transaction ends.
final class PastReads {
    /// With more, the one that was used longest ago is closed.
    private static final int MAX_OPEN = 64;

    private final SequencedMap<Long, SqlTransaction> openByUnixMillis = new LinkedHashMap<>();

    private @Nullable SqlTransaction begun;

    /// Whether the transaction as a whole has the clause.
    boolean hasBegun(SqlTransaction transaction) {
        return transaction.equals(begun);
    }

    boolean isEmpty() {
        return openByUnixMillis.isEmpty();
    }

    /// The names for a query with the clause.
    Namespace names(Expr time, SessionContext context) {
        context.deadline().requireThread();
        long unixMillis = unixMillis(time, context);
        SqlTransaction past = openByUnixMillis.get(unixMillis);
        if (past == null) past = open(unixMillis, context);
        openByUnixMillis.putLast(unixMillis, past);
        if (openByUnixMillis.size() > MAX_OPEN)
            openByUnixMillis.pollFirstEntry().getValue().rollback();
        return context.names().readThrough(past);
    }

    /// For the subqueries of policies in a transaction that reads the past: they must see today's
    /// rows.
    SqlTransaction present(SessionContext context) {
        long unixMillis = context.state().startMicros() / 1000;
        return openByUnixMillis.computeIfAbsent(unixMillis, _ -> open(unixMillis, context));
    }

    /// The clause among the modes of BEGIN or SET TRANSACTION.
    static void beginTransaction(Expr time, SessionContext context) {
        TransactionState state = context.state();
        if (state.hasSnapshotOrSavepoint())
            throw new SqlException(
                    SqlState.ACTIVE_SQL_TRANSACTION,
                    "AS OF SYSTEM TIME must be set before any query");
        Settings settings = context.settings();
        settings.set(Setting.TRANSACTION_ISOLATION.sqlName(), "repeatable read", true);
        settings.set(Setting.TRANSACTION_READ_ONLY.sqlName(), "on", true);
        state.startWith(open(unixMillis(time, context), context));
        state.pastReads().noteChosenTime(context.transaction());
    }

    void noteChosenTime(SqlTransaction transaction) {
        begun = transaction;
    }

    private static SqlTransaction open(long unixMillis, SessionContext context) {
        try {
            return SqlTransaction.asOf(context.state().parts(), unixMillis);
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.SNAPSHOT_TOO_OLD) throw failure;
            throw SqlErrors.of(
                            SqlState.SNAPSHOT_TOO_OLD,
                            "AS OF SYSTEM TIME %s is before the history that the database keeps",
                            TextFormat.format(
                                    SqlType.TIMESTAMPTZ,
                                    DateTimes.fromUnixMicros(unixMillis * 1000),
                                    context.functions()))
                    .withHint(
                            "It keeps 10 minutes by default. To keep more from now on, run: capstan"
                                    + " table alter "
                                    + context.database().keyspace()
                                    + " --version-age 24h");
        }
    }

    /// Commits have timestamps in milliseconds, so the time is rounded to the nearest.
    private static long unixMillis(Expr time, SessionContext context) {
        long now = DateTimes.fromUnixMicros(context.deadline().startMicros());
        long instant = instant(time, now, context);
        if (instant > now) throw invalid("cannot be in the future", time);
        long unixEpoch = DateTimes.fromUnixMicros(0);
        return instant < unixEpoch ? 0 : (instant - unixEpoch + 500) / 1000;
    }

    private static long instant(Expr time, long now, SessionContext context) {
        TypeContext types = context.functions();
        Exprs.forEach(time, PastReads::requireConstant);
        StatementBinder binder = StatementBinder.forDefinitions(context.names());
        RowExpression bound = binder.emptyScope().value(time, Clause.COLUMN_DEFAULT);
        Object value = bound.evaluate(binder.finish().start(context, new Object[0]), new Object[0]);
        if (value == null) throw invalid("cannot be null", time);
        if (value instanceof String text)
            value =
                    TextFormat.parse(
                            isInterval(text) ? SqlType.INTERVAL : SqlType.TIMESTAMPTZ, text, types);
        else if (!(value instanceof Interval)) value = asInstant(value, bound.type(), time, types);
        return value instanceof Interval ago
                ? DateTimes.plus(now, ago, types.timeZone())
                : (long) value;
    }

    private static boolean isInterval(String text) {
        return text.strip().toLowerCase(Locale.ROOT).matches("[-+][^i].*|.* ago|[0-9. ]+[a-z]+");
    }

    private static long asInstant(Object value, SqlType type, Expr time, TypeContext types) {
        if (type.kind() == TypeKind.TIMESTAMPTZ) return (long) value;
        if (type.kind() == TypeKind.TIMESTAMP)
            return DateTimes.toInstant((long) value, types.timeZone());
        throw SqlErrors.of(
                        SqlState.DATATYPE_MISMATCH,
                        "AS OF SYSTEM TIME needs a timestamp or a negative interval, not type %s",
                        type.displayName())
                .at(time.position());
    }

    /// The time decides what the statement's names mean, so it must be known before the statement.
    private static void requireConstant(Expr part) {
        if (part instanceof Expr.Parameter
                || part instanceof Expr.ColumnRef
                || part instanceof Expr.ScalarSubquery)
            throw SqlException.unsupported("a parameter, column or query in AS OF SYSTEM TIME")
                    .withHint("Write the time as a literal, or as current_setting('my.time').")
                    .at(part.position());
    }

    private static SqlException invalid(String problem, Expr time) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, "AS OF SYSTEM TIME " + problem)
                .at(time.position());
    }

    void close() {
        while (!openByUnixMillis.isEmpty()) openByUnixMillis.pollFirstEntry().getValue().rollback();
    }
}
