package io.capstan.sql.binder;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prints the items of FROM for a [QueryPrinter].
final class FromPrinter {
    private final QueryPrinter queries;
    private final QueryMeaning meaning;
    private final DefinitionLayout out;
    private final PrintedNames names;
    private final ExpressionPrinter expressions;

    FromPrinter(QueryPrinter queries) {
        this.queries = queries;
        this.meaning = queries.meaning;
        this.out = queries.out;
        this.names = queries.tables;
        this.expressions = queries.expressions;
    }

    void from(FromItem item, List<FromItem> siblings) {
        switch (item) {
            case FromItem.Join join -> join(join, siblings);
            case FromItem.Table table -> {
                Relation relation = QueryMeaning.require(meaning.tables, item).relation();
                String own = relation == null ? table.name().name() : names.currentName(relation);
                out.write(
                        (table.name().only() ? "ONLY " : "")
                                + (relation == null
                                        ? Identifiers.quote(own)
                                        : names.relationName(relation)));
                if (table.alias() != null
                        || !Identifiers.quote(own).equals(names.of(item))
                        || !names.columnNames(item).equals(names.ownColumnNames(item))) alias(item);
                if (table.sample() != null) sample(table.sample());
            }
            case FromItem.Subquery subquery -> {
                out.write(subquery.lateral() ? "LATERAL (" : "(");
                queries.query(subquery.query(), List.of(), true, List.of());
                out.write(")");
                alias(item);
            }
            case FromItem.Function function -> function(function, siblings);
        }
    }

    private void function(FromItem.Function function, List<FromItem> siblings) {
        List<FromItem.Function> parts =
                function.rowsFrom().isEmpty() ? List.of(function) : function.rowsFrom();
        out.write(
                parts.stream().anyMatch(part -> readsAny(part.call(), siblings)) ? "LATERAL " : "");
        boolean hasList = !parts.getFirst().definitions().isEmpty();
        if (parts.size() > 1 || (hasList && function.withOrdinality())) {
            out.write("ROWS FROM(")
                    .list(
                            parts,
                            ", ",
                            part -> {
                                expressions.of(part.call()).write();
                                if (!part.definitions().isEmpty())
                                    out.write(" AS " + definitions(part));
                            });
            out.write(")");
        } else if (hasList) {
            expressions
                    .enclosed(
                            "",
                            List.of(expressions.of(function.call())),
                            " " + names.of(function) + definitions(parts.getFirst()))
                    .write();
            return;
        } else expressions.of(function.call()).write();
        out.write(function.withOrdinality() ? " WITH ORDINALITY" : "");
        alias(function);
    }

    private String definitions(FromItem.Function function) {
        return function.definitions().stream()
                .map(column ->
                        Identifiers.quote(column.name())
                                + " "
                                + ExpressionPrinter.typeName(
                                        TypeResolver.resolve(column.type(), queries.names)))
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private void sample(FromItem.Sample sample) {
        expressions
                .enclosed(
                        " TABLESAMPLE " + sample.method().name() + " (",
                        sample.arguments().stream().map(expressions::of).toList(),
                        ")")
                .write();
        if (sample.seed() != null)
            expressions
                    .enclosed(" REPEATABLE (", List.of(expressions.of(sample.seed())), ")")
                    .write();
    }

    private boolean readsAny(Expr expr, List<FromItem> items) {
        return meaning.columns.getOrDefault(expr, List.of()).stream()
                        .anyMatch(
                                use -> items.stream().anyMatch(item -> contains(item, use.item())))
                || Exprs.children(expr).stream().anyMatch(child -> readsAny(child, items));
    }

    private static boolean contains(FromItem whole, @Nullable FromItem part) {
        return whole.equals(part)
                || (whole instanceof FromItem.Join join
                        && (contains(join.left(), part) || contains(join.right(), part)));
    }

    private void alias(FromItem item) {
        out.write(" " + names.of(item));
        List<String> columns = names.columnNames(item);
        boolean listed =
                item instanceof FromItem.Function
                        || (item.alias() != null && !item.alias().columns().isEmpty())
                        || !columns.equals(names.ownColumnNames(item))
                        || (item instanceof FromItem.Join && names.hasRenamedColumns(item));
        if (listed) out.write(QueryPrinter.nameList(columns));
    }

    private void join(FromItem.Join join, List<FromItem> siblings) {

        List<String> using = meaning.naturalColumns.getOrDefault(join, join.using());
        boolean enclosed = !queries.pretty || join.alias() != null;
        boolean nested =
                queries.pretty
                        && join.right() instanceof FromItem.Join right
                        && right.alias() == null;
        boolean isInner = join.kind() == FromItem.JoinKind.INNER;
        boolean isCross = isInner && using.isEmpty() && join.on() == null;
        out.write(enclosed ? "(" : "");
        from(join.left(), siblings);
        out.clause(
                4,
                (isCross ? " CROSS" : isInner ? "" : " " + join.kind())
                        + (nested ? " JOIN (" : " JOIN "));
        from(join.right(), siblings);
        out.write(nested ? ")" : "");
        if (!using.isEmpty())
            out.write(
                    " USING "
                            + QueryPrinter.nameList(using)
                            + (join.usingAlias() == null
                                    ? ""
                                    : " AS " + Identifiers.quote(join.usingAlias())));
        else if (join.on() != null) {
            out.write(queries.pretty ? " ON " : " ON (");
            expressions.typed(join.on(), SqlType.BOOL).write();
            out.write(queries.pretty ? "" : ")");
        } else if (!isCross) out.write(" ON TRUE");
        out.write(enclosed ? ")" : "");
        if (join.alias() != null) alias(join);
    }
}
