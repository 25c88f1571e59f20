package io.capstan.sql.session;

import io.capstan.sql.activity.PasswordMask;
import io.capstan.sql.activity.SlowRun;
import io.capstan.sql.activity.StatementKey;
import io.capstan.sql.activity.StatementRun;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.parser.SqlShape;
import io.capstan.sql.parser.StatementText;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import io.capstan.sql.table.statistics.DatabaseCounters;
import java.math.BigDecimal;
import java.util.List;

/// A statement of the client as `pg_stat_statements`, the metrics and the log know it. Statements
/// inside functions and triggers count as a part of it.
final class MeasuredStatement {
    /// The rest of a longer text is not kept or logged.
    static final int MAX_KEPT_CHARACTERS = 2_048;

    private static final int MAX_LOGGED_CHARACTERS = 8_192;

    private final SessionContext context;
    private final StatementText text;
    private final StatementKey key;
    private final StatementRun.Kind kind;
    private final boolean hidesConstants;
    private final boolean isCall;

    MeasuredStatement(SessionContext context, Statement statement, StatementText text) {
        this.context = context;
        this.text = text;
        kind = kindOf(statement);
        isCall = statement instanceof Command.Call;
        hidesConstants = hidesConstants(statement);
        long queryId = text.fingerprint();
        if (!hidesConstants && !(statement instanceof TransactionControl))
            queryId = 31 * queryId + PasswordMask.apply(text.text()).hashCode();
        key = new StatementKey(context.access().user(), context.activity().database(), queryId);
    }

    /// PostgreSQL does so only for queries and changes of rows. These others often carry data too.
    private static boolean hidesConstants(Statement statement) {
        return statement instanceof Query
                || statement instanceof Dml
                || statement instanceof Command.Prepare
                || statement instanceof Command.Execute
                || statement instanceof Command.DeclareCursor
                || statement instanceof Command.Notify
                || statement instanceof Command.Call
                || statement instanceof Command.ChangeRoles;
    }

    private static StatementRun.Kind kindOf(Statement statement) {
        return switch (statement instanceof Command.Prepare named ? named.statement() : statement) {
            case Query _ -> StatementRun.Kind.SELECT;
            case Dml.Insert _ -> StatementRun.Kind.INSERT;
            case Dml.Update _ -> StatementRun.Kind.UPDATE;
            case Dml.Delete _ -> StatementRun.Kind.DELETE;
            case TransactionControl.Commit _ -> StatementRun.Kind.COMMIT;
            case TransactionControl.Rollback _ -> StatementRun.Kind.ROLLBACK;
            default -> StatementRun.Kind.OTHER;
        };
    }

    void count(long micros, long rows) {
        DatabaseCounters counters = context.statistics().counters();
        counters.add(DatabaseCounters.Counter.ACTIVE_MICROS, micros);
        if (kind == StatementRun.Kind.SELECT)
            counters.add(DatabaseCounters.Counter.SELECTED_ROWS, rows);
        context.directory()
                .statements()
                .completed(new StatementRun(key, kind, this::query, micros, rows));
    }

    void reportIfSlow(long micros, boolean wasStopped, Plan plan) {
        if (micros < SlowRun.MIN_MICROS) return;
        context.directory()
                .statements()
                .ranSlowly(
                        new SlowRun(
                                key,
                                micros,
                                wasStopped,
                                () -> SqlShape.ofStatement(text.text()),
                                () -> planText(plan)));
    }

    /// The statement may have committed, so a plan that cannot be printed must not fail it.
    private static String planText(Plan plan) {
        try {
            String lines =
                    String.join(
                            "\n",
                            plan.rowPlan().map(RowPlan::explainWithoutConstants).orElse(List.of()));
            return lines.length() > MAX_LOGGED_CHARACTERS
                    ? shortened(lines, MAX_LOGGED_CHARACTERS) + " …"
                    : lines;
        } catch (RuntimeException | StackOverflowError _) {
            return "";
        }
    }

    private String query() {
        return shortened(
                hidesConstants
                        ? text.withoutConstants(MAX_KEPT_CHARACTERS)
                        : PasswordMask.apply(text.text(), "$1"),
                MAX_KEPT_CHARACTERS);
    }

    /// Follows `log_min_duration_statement`.
    void logIfSlow(long micros) {
        long leastMillis = context.settings().parsed().logMinDurationMillis();
        if (leastMillis < 0 || micros < leastMillis * 1000) return;
        String shown =
                shortened(
                        isCall ? query() : PasswordMask.apply(text.text()), MAX_LOGGED_CHARACTERS);
        context.directory()
                .statements()
                .log(
                        SqlErrors.format(
                                "duration: %s ms  user=%s database=%s pid=%s  statement: %s",
                                BigDecimal.valueOf(micros, 3),
                                key.user(),
                                key.database(),
                                context.activity().processId(),
                                shown));
    }

    private static String shortened(String text, int length) {
        if (text.length() <= length) return text;
        return text.substring(0, length - (Character.isLowSurrogate(text.charAt(length)) ? 1 : 0));
    }
}
