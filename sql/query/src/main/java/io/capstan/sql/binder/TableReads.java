package io.capstan.sql.binder;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SelectItem;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.syntax.With;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Counts how often a query reads the table of this name. It may count too many: a read that can
/// repeat for each row counts twice, and so does anything that it does not look into.
record TableReads(String name) {
    private static final int SEVERAL = 2;

    /// With more queries in a WITH clause, each counts as read several times.
    private static final int MAX_COMMON_TABLES = 16;

    /// For a query of the `owner`'s WITH clause. It follows the later ones that read it.
    static boolean isReadOnce(String name, Query owner) {
        List<With.CommonTable> tables = Objects.requireNonNull(owner.with()).tables();
        if (tables.size() > MAX_COMMON_TABLES) return false;
        var reads = new TableReads(name);
        List<With.CommonTable> readers =
                tables.stream()
                        .dropWhile(table -> !table.name().equals(name))
                        .skip(1)
                        .filter(table -> reads.in(table) > 0)
                        .toList();
        return reads.afterWith(owner) + readers.stream().mapToInt(reads::in).sum() == 1
                && readers.stream().allMatch(reader -> isReadOnce(reader.name(), owner));
    }

    private int in(With.CommonTable table) {
        return table.statement() instanceof Query query ? in(query) : SEVERAL;
    }

    private int in(Query query) {
        return afterWith(query)
                + (query.with() == null
                        ? 0
                        : repeated(query.with().tables().stream().mapToInt(this::in).sum()));
    }

    private int afterWith(Query query) {
        int inBody =
                switch (query.body()) {
                    case Query.SetOperation sides -> in(sides.left()) + in(sides.right());
                    case Query.Values values -> inAll(values.rows().stream().flatMap(List::stream));
                    case Query.Select select ->
                            select.from().stream().mapToInt(this::in).sum()
                                    + inAll(select.items().stream().map(SelectItem::expr))
                                    + inAll(
                                            Stream.concat(
                                                    select.distinctOn().stream(),
                                                    select.groupBy().stream()))
                                    + in(select.where())
                                    + in(select.having())
                                    + repeated(select.windows().size());
                };
        return inBody
                + inAll(query.orderBy().stream().map(SortKey::expr))
                + in(query.limit())
                + in(query.offset());
    }

    private int in(FromItem item) {
        return switch (item) {
            case FromItem.Table table ->
                    table.name().schema() == null && table.name().name().equals(name) ? 1 : 0;
            case FromItem.Subquery subquery ->
                    subquery.lateral() ? repeated(in(subquery.query())) : in(subquery.query());
            case FromItem.Function function ->
                    in(function.call()) + repeated(function.rowsFrom().size());
            case FromItem.Join join -> in(join.left()) + in(join.right()) + in(join.on());
        };
    }

    private int in(@Nullable Expr expr) {
        if (expr == null) return 0;
        int own =
                switch (expr) {
                    case Expr.ScalarSubquery subquery -> in(subquery.query());
                    case Expr.Exists subquery -> in(subquery.query());
                    case Expr.ArraySubquery subquery -> in(subquery.query());
                    case Expr.SubqueryComparison subquery -> in(subquery.query());
                    default -> 0;
                };
        for (Expr child : Exprs.children(expr)) own += in(child);
        return repeated(own);
    }

    private int inAll(Stream<Expr> exprs) {
        return exprs.mapToInt(this::in).sum();
    }

    private static int repeated(int reads) {
        return reads == 0 ? 0 : SEVERAL;
    }
}
