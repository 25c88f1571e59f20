package io.capstan.sql.session;

import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SelectItem;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TransactionControl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Chooses, by their syntax, the statements that are quick to plan and worth a try on the event
/// loop. Whether one can finish there shows only when it [runs][ShortRun].
final class ShortStatements {
    static final int MAX_TEXT_LENGTH = 4_096;
    private static final int MAX_TABLES = 3;
    private static final int MAX_INSERTED_ROWS = 32;

    private ShortStatements() {}

    static boolean isShort(Statement statement) {
        if (statement instanceof Query query) return isShort(query);
        if (statement instanceof Dml dml)
            return dml.with() == null && arePlain(dml.returning()) && isShort(dml);
        return (statement instanceof TransactionControl.Begin begin
                        && begin.modes().systemTime() == null)
                || statement instanceof TransactionControl.Commit
                || statement instanceof TransactionControl.Rollback;
    }

    private static boolean isShort(Dml dml) {
        return switch (dml) {
            case Dml.Insert insert ->
                    (insert.source() == null || isShort(insert.source()))
                            && (insert.onConflict() == null
                                    || (isPlain(insert.onConflict().where())
                                            && assignPlain(insert.onConflict().assignments())));
            case Dml.Update update ->
                    update.from().isEmpty()
                            && isCondition(update.where())
                            && assignPlain(update.assignments());
            case Dml.Merge _ -> false;
            case Dml.Delete delete -> delete.using().isEmpty() && isCondition(delete.where());
        };
    }

    private static boolean isShort(Query query) {
        if (query.with() != null
                || !isPlain(query.limit())
                || !isPlain(query.offset())
                || !query.orderBy().stream().allMatch(key -> isPlain(key.expr()))) return false;
        return switch (query.body()) {
            case Query.Select select ->
                    select.distinctOn().isEmpty()
                            && select.groupBy().isEmpty()
                            && select.having() == null
                            && select.windows().isEmpty()
                            && arePlain(select.items())
                            && select.from().stream().mapToInt(ShortStatements::tables).sum()
                                    <= MAX_TABLES
                            && ((select.from().isEmpty() || query.limit() != null)
                                    ? isPlain(select.where())
                                    : isCondition(select.where()));
            case Query.Values(List<List<Expr>> rows) ->
                    rows.size() <= MAX_INSERTED_ROWS
                            && rows.stream()
                                    .flatMap(List::stream)
                                    .allMatch(ShortStatements::isPlain);
            case Query.SetOperation _ -> false;
        };
    }

    /// Anything but tables and their joins counts as too many.
    private static int tables(FromItem item) {
        if (item instanceof FromItem.Join join && isPlain(join.on()))
            return tables(join.left()) + tables(join.right());
        return item instanceof FromItem.Table ? 1 : MAX_TABLES + 1;
    }

    private static boolean isCondition(@Nullable Expr where) {
        return where != null && isPlain(where);
    }

    private static boolean arePlain(List<SelectItem> items) {
        return items.stream().allMatch(item -> isPlain(item.expr()));
    }

    private static boolean assignPlain(List<Dml.Assignment> assignments) {
        return assignments.stream().allMatch(assignment -> isPlain(assignment.value()));
    }

    /// Whether it has no subquery.
    private static boolean isPlain(@Nullable Expr expr) {
        if (expr == null) return true;
        if (expr instanceof Expr.ScalarSubquery
                || expr instanceof Expr.Exists
                || expr instanceof Expr.ArraySubquery
                || expr instanceof Expr.SubqueryComparison) return false;
        for (Expr child : Exprs.children(expr)) if (!isPlain(child)) return false;
        return true;
    }
}
