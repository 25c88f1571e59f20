package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement that returns rows. `TABLE t` is `SELECT * FROM t`, FETCH FIRST is a limit, and
/// `LIMIT ALL` is `LIMIT NULL`.
public record Query(
        @Nullable With with,
        Body body,
        List<SortKey> orderBy,
        @Nullable Expr limit,
        @Nullable Expr offset,
        boolean withTies,
        List<Locking> locking)
        implements Statement {
    /// `SELECT values FROM table`.
    public static Query from(QualifiedName table, List<Expr> values) {
        List<SelectItem> items =
                values.stream()
                        .map(value -> new SelectItem(value, null, value.position()))
                        .toList();
        List<FromItem> from = List.of(new FromItem.Table(table, null));
        return of(new Select(false, List.of(), items, from, null, List.of(), null, List.of()));
    }

    /// `SELECT value`.
    public static Query selecting(Expr value) {
        return of(
                new Select(
                        false,
                        List.of(),
                        List.of(new SelectItem(value, null, value.position())),
                        List.of(),
                        null,
                        List.of(),
                        null,
                        List.of()));
    }

    public static Query of(Body body) {
        return new Query(null, body, List.of(), null, null, false, List.of());
    }

    /// The only thing that the query selects, if it has no other clause and no subquery.
    public @Nullable Expr soleExpression() {
        if (!(body instanceof Select select)
                || !equals(of(select))
                || select.items().size() != 1
                || !select.from().isEmpty()
                || select.where() != null
                || !select.groupBy().isEmpty()
                || select.having() != null
                || !select.windows().isEmpty()) return null;
        Expr expr = select.items().getFirst().expr();
        return Exprs.isStar(expr) || hasSubquery(expr) ? null : expr;
    }

    private static boolean hasSubquery(Expr expr) {
        return expr instanceof Expr.ScalarSubquery
                || expr instanceof Expr.Exists
                || expr instanceof Expr.ArraySubquery
                || expr instanceof Expr.SubqueryComparison
                || Exprs.children(expr).stream().anyMatch(Query::hasSubquery);
    }

    /// What produces the rows, before they are sorted and limited.
    public sealed interface Body {}

    /// A SELECT. With DISTINCT ON, `distinct` is true as well.
    public record Select(
            boolean distinct,
            List<Expr> distinctOn,
            List<SelectItem> items,
            List<FromItem> from,
            @Nullable Expr where,
            List<Expr> groupBy,
            @Nullable Expr having,
            List<Window.Definition> windows)
            implements Body {}

    /// A VALUES list. The rows may still differ in length.
    public record Values(List<List<Expr>> rows) implements Body {}

    /// Two queries combined.
    public record SetOperation(SetOperator operator, boolean all, Query left, Query right)
            implements Body {}

    /// `FOR UPDATE [OF tables] [NOWAIT | SKIP LOCKED]` and its weaker forms.
    public record Locking(
            LockStrength strength, List<QualifiedName> tables, WaitPolicy waitPolicy) {}

    /// How two queries are combined.
    public enum SetOperator {
        UNION,
        INTERSECT,
        EXCEPT
    }

    /// The row locks, from weakest to strongest.
    public enum LockStrength {
        KEY_SHARE,
        SHARE,
        NO_KEY_UPDATE,
        UPDATE
    }

    /// What happens when another transaction has locked a row.
    public enum WaitPolicy {
        WAIT,
        SKIP_LOCKED,
        NOWAIT
    }
}
