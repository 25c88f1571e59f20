package io.capstan.sql.binder;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SelectItem;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.syntax.With;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Prints a bound query as `pg_get_viewdef` does: every column with its table, every table under a
/// name that no enclosing query uses, and `*` and NATURAL written out.
final class QueryPrinter {
    /// How the reader of the result knows the relations.
    ///
    /// @param current a relation with the names that it and its columns have for the reader
    /// @param isVisible whether the reader finds it without its schema
    record RelationNames(UnaryOperator<Relation> current, Predicate<Relation> isVisible) {}

    private record Target(PrintedExpression value, @Nullable String ownName) {}

    final QueryMeaning meaning;
    final DefinitionLayout out;
    final boolean pretty;
    final Namespace names;
    final String source;
    private final RelationNames reader;
    private final ExpressionPrinter expressions;
    private final Map<FromItem, String> itemNames = new LinkedHashMap<>();
    private final List<String> takenNames = new ArrayList<>(List.of("old", "new"));
    private final List<String> commonTables = new ArrayList<>();

    /// `names` has bound the query.
    QueryPrinter(
            QueryMeaning meaning,
            String source,
            Namespace names,
            RelationNames reader,
            boolean pretty,
            int wrapColumn) {
        this.meaning = meaning;
        this.source = source;
        this.names = names;
        this.reader = reader;
        this.pretty = pretty;
        this.out = new DefinitionLayout(wrapColumn);
        this.expressions = new ExpressionPrinter(this);
    }

    String print(Query query, List<String> columns) {
        query(query, columns, true, List.of());
        return out.toString();
    }

    /// A query inside an expression.
    void subquery(Query query) {
        query(query, List.of(), false, List.of());
    }

    /// @param columns the names that the outputs must get; empty for their own
    /// @param types those of the set operation above, for literals
    private void query(
            Query query, List<String> columns, boolean namesMatter, List<SqlType> types) {
        int indent = out.indent;
        int taken = takenNames.size();
        int common = commonTables.size();
        if (query.body() instanceof Query.Select select) select.from().forEach(this::name);
        if (query.with() != null) with(query.with());
        List<Target> targets = List.of();
        switch (query.body()) {
            case Query.Select select -> targets = select(select, columns, namesMatter, types);
            case Query.Values values -> values(values);
            case Query.SetOperation operation -> setOperation(operation, columns, namesMatter);
        }
        finalClauses(query, targets);
        takenNames.subList(taken, takenNames.size()).clear();
        commonTables.subList(common, commonTables.size()).clear();
        out.indent = indent;
    }

    private void name(FromItem item) {
        if (item instanceof FromItem.Join join) {
            name(join.left());
            name(join.right());
            if (join.alias() == null) return;
        }
        ScopeTable table = QueryMeaning.require(meaning.tables, item);
        Relation relation = table.relation();
        itemNames.put(
                item,
                claim(
                        item.alias() == null && relation != null
                                ? reader.current().apply(relation).name()
                                : table.name(),
                        takenNames));
    }

    private static String claim(String wanted, List<String> taken) {
        String name = wanted;
        for (int i = 1; taken.contains(name); i++) name = wanted + "_" + i;
        taken.add(name);
        return name;
    }

    private List<String> columnNames(FromItem item) {
        List<String> unique = new ArrayList<>();
        List<NamedValue> bound = QueryMeaning.require(meaning.tables, item).columns();
        List<String> own = ownColumnNames(item);
        int aliased = item.alias() == null ? 0 : item.alias().columns().size();
        for (int i = 0; i < bound.size(); i++) {
            String old = bound.get(i).name();
            // USING finds its columns by name on both sides, so a rename must not change those.
            boolean stays =
                    i < aliased
                            || meaning.joinColumns.contains(old)
                            || meaning.joinColumns.contains(own.get(i));
            claim(stays ? old : own.get(i), unique);
        }
        return unique;
    }

    /// The names that the item's columns have without a list of aliases.
    private List<String> ownColumnNames(FromItem item) {
        ScopeTable table = QueryMeaning.require(meaning.tables, item);
        if (table.relation() == null)
            return table.columns().stream().map(NamedValue::name).toList();
        List<Column> current = reader.current().apply(table.relation()).columns();
        return table.columns().stream()
                .map(bound ->
                        current.stream()
                                .filter(column -> column.number() == bound.columnNumber())
                                .map(Column::name)
                                .findFirst()
                                .orElse(bound.name()))
                .toList();
    }

    private boolean hasRenamedColumns(FromItem item) {
        if (item instanceof FromItem.Join join)
            return hasRenamedColumns(join.left()) || hasRenamedColumns(join.right());
        return !columnNames(item)
                .equals(
                        QueryMeaning.require(meaning.tables, item).columns().stream()
                                .map(NamedValue::name)
                                .toList());
    }

    private String ownName(QueryMeaning.ColumnUse use) {
        return use.item() == null || use.index() < 0
                ? use.name()
                : columnNames(use.item()).get(use.index());
    }

    String column(QueryMeaning.ColumnUse use) {
        if (use.item() == null) return Identifiers.quote(use.name());
        return Identifiers.quote(QueryMeaning.require(itemNames, use.item()))
                + "."
                + (use.index() == QueryMeaning.WHOLE_ROW ? "*" : Identifiers.quote(ownName(use)));
    }

    private void with(With with) {
        with.tables().forEach(table -> commonTables.add(table.name()));
        out.indent += DefinitionLayout.STEP;
        out.write(with.recursive() ? " WITH RECURSIVE " : " WITH ");
        out.list(
                with.tables(),
                ", ",
                table -> {
                    if (!(table.statement() instanceof Query query))
                        throw QueryMeaning.unprintable(table);
                    out.write(
                            Identifiers.quote(table.name())
                                    + (table.columns().isEmpty() ? "" : nameList(table.columns()))
                                    + " AS ");
                    if (table.materialized() != null)
                        out.write(table.materialized() ? "MATERIALIZED " : "NOT MATERIALIZED ");
                    out.write("(").line();
                    query(query, List.of(), true, List.of());
                    out.line().write(")");
                    searchAndCycle(table);
                });
        out.indent -= DefinitionLayout.STEP;
        out.line();
    }

    private void searchAndCycle(With.CommonTable table) {
        With.Search search = table.search();
        With.Cycle cycle = table.cycle();
        if (search != null)
            out.write(
                    " SEARCH "
                            + (search.depthFirst() ? "DEPTH" : "BREADTH")
                            + " FIRST BY "
                            + quoted(search.columns())
                            + " SET "
                            + Identifiers.quote(search.sequence()));
        if (cycle == null) return;
        out.write(" CYCLE " + quoted(cycle.columns()) + " SET " + Identifiers.quote(cycle.mark()));
        if (!(cycle.found() instanceof Expr.BooleanLiteral found && found.value())) {
            expressions
                    .enclosed(
                            " TO ",
                            List.of(expressions.typed(cycle.found(), SqlType.TEXT)),
                            " DEFAULT ")
                    .write();
            expressions.typed(cycle.otherwise(), SqlType.TEXT).write();
        }
        out.write(" USING " + Identifiers.quote(cycle.path()));
    }

    private static String quoted(List<String> names) {
        return names.stream().map(Identifiers::quote).collect(Collectors.joining(", "));
    }

    private static String nameList(List<String> names) {
        return "(" + quoted(names) + ")";
    }

    private void values(Query.Values values) {
        List<NamedValue> columns = QueryMeaning.require(meaning.outputs, values);
        out.indent += DefinitionLayout.STEP;
        out.write(" VALUES ");
        out.list(
                values.rows(),
                ", ",
                row -> {
                    out.write("(");
                    out.list(
                            IntStream.range(0, row.size()).boxed().toList(),
                            ",",
                            i -> expressions.typed(row.get(i), columns.get(i).type()).write());
                    out.write(")");
                });
    }

    /// The types of a query's columns. A literal in an operand of UNION has none yet.
    List<SqlType> types(Query.Body body) {
        if (!(body instanceof Query.SetOperation operation))
            return QueryMeaning.require(meaning.outputs, body).stream()
                    .map(NamedValue::type)
                    .toList();
        List<SqlType> left = types(operation.left().body());
        List<SqlType> right = types(operation.right().body());
        return IntStream.range(0, left.size())
                .mapToObj(i -> ExpressionPrinter.commonType(List.of(left.get(i), right.get(i))))
                .toList();
    }

    private void setOperation(
            Query.SetOperation operation, List<String> columns, boolean namesMatter) {
        List<SqlType> types = types(operation);
        boolean nestedLeft =
                bare(operation.left()) instanceof Query.SetOperation left
                        && (left.operator() != operation.operator()
                                || left.all() != operation.all());
        if (nestedLeft) indentAfter("(");
        operand(operation.left(), columns, namesMatter, types);
        if (nestedLeft) out.indent -= DefinitionLayout.STEP;
        out.line()
                .write(
                        (nestedLeft ? ") " : "")
                                + operation.operator()
                                + (operation.all() ? " ALL " : " "));
        boolean nestedRight = bare(operation.right()) instanceof Query.SetOperation;
        if (nestedRight) indentAfter("(");
        else out.line();
        operand(operation.right(), columns, false, types);
        if (!nestedRight) return;
        out.indent -= DefinitionLayout.STEP;
        out.line().write(")");
    }

    private void indentAfter(String text) {
        out.indent += DefinitionLayout.STEP;
        out.write(text).line();
    }

    /// The body of a query that has no other clause.
    private static Query.@Nullable Body bare(Query query) {
        return query.equals(Query.of(query.body())) ? query.body() : null;
    }

    private void operand(
            Query query, List<String> columns, boolean namesMatter, List<SqlType> types) {
        boolean enclosed = bare(query) == null;
        out.write(enclosed ? "(" : "");
        query(query, columns, namesMatter, types);
        out.write(enclosed ? ")" : "");
    }

    private List<Target> select(
            Query.Select select, List<String> columns, boolean namesMatter, List<SqlType> types) {
        List<NamedValue> outputs = QueryMeaning.require(meaning.outputs, select);
        List<Target> targets = new ArrayList<>();
        for (SelectItem item : select.items())
            addTargets(
                    item.expr(),
                    targets.size() < types.size() ? types.get(targets.size()) : SqlType.TEXT,
                    targets);
        if (targets.size() != outputs.size()) throw QueryMeaning.unprintable(select);
        out.indent += DefinitionLayout.STEP;
        out.write(select.distinct() ? " SELECT DISTINCT" : " SELECT");
        if (!select.distinctOn().isEmpty()) {
            out.write(" ON (").list(select.distinctOn(), ", ", key -> key(key, select, targets));
            out.write(")");
        }
        out.write(targets.isEmpty() ? "" : " ");
        out.wrappedList(
                IntStream.range(0, targets.size()).boxed().toList(),
                i ->
                        target(
                                targets.get(i),
                                columns.isEmpty() ? outputs.get(i).name() : columns.get(i),
                                namesMatter));
        if (!select.from().isEmpty())
            out.clause(2, " FROM ").wrappedList(select.from(), item -> from(item, select.from()));
        condition(1, " WHERE ", select.where());
        if (!select.groupBy().isEmpty())
            out.clause(1, " GROUP BY ")
                    .list(select.groupBy(), ", ", key -> key(key, select, targets));
        condition(0, " HAVING ", select.having());
        if (!select.windows().isEmpty())
            out.clause(1, " WINDOW ")
                    .list(
                            select.windows(),
                            ", ",
                            window -> {
                                out.write(Identifiers.quote(window.name()) + " AS ");
                                new CallPrinter(this, expressions).window(window.specification());
                            });
        return targets;
    }

    private void addTargets(Expr expr, SqlType literalType, List<Target> targets) {
        List<QueryMeaning.ColumnUse> uses = meaning.columns.get(expr);
        if (uses == null) {
            expressions
                    .expanded(expr, literalType)
                    .forEach(value -> targets.add(new Target(value, null)));
            return;
        }
        for (QueryMeaning.ColumnUse use : uses) {
            // Without the cast, `t.*` would stand for the single columns here.
            boolean isRow = use.index() == QueryMeaning.WHOLE_ROW;
            String text = column(use) + (isRow ? "::" + rowType(use) : "");
            targets.add(
                    new Target(
                            expressions.text(PrintedExpression.Shape.COLUMN, text),
                            isRow ? null : ownName(use)));
        }
    }

    private String rowType(QueryMeaning.ColumnUse use) {
        Relation relation =
                QueryMeaning.require(meaning.tables, Objects.requireNonNull(use.item())).relation();
        return relation == null ? "record" : relationName(relation);
    }

    private void target(Target target, String name, boolean namesMatter) {
        target.value().write();
        String implied = target.ownName() != null || namesMatter ? target.ownName() : "?column?";
        if (!name.equals(implied)) out.write(" AS " + Identifiers.quote(name));
    }

    private void condition(int offset, String keyword, @Nullable Expr condition) {
        if (condition == null) return;
        out.clause(offset, keyword);
        expressions.typed(condition, SqlType.BOOL).write();
    }

    /// An item of ORDER BY, GROUP BY or DISTINCT ON. Binding skips those that name an output.
    private void key(Expr key, Query.Body body, List<Target> targets) {
        if (key instanceof Expr.GroupingSet set) {
            groupingSet(set, body, targets);
        } else if (meaning.values.containsKey(key)
                || !(key instanceof Expr.ColumnRef || key instanceof Expr.IntegerLiteral)) {
            expressions.sortKey(expressions.of(key));
        } else {
            int index =
                    key instanceof Expr.IntegerLiteral number
                            ? (int) number.value() - 1
                            : outputNames(body).indexOf(((Expr.ColumnRef) key).name());
            if (index < 0) throw QueryMeaning.unprintable(key);
            if (targets.isEmpty()
                    || targets.get(index).value().shape() == PrintedExpression.Shape.CONSTANT)
                out.write(Integer.toString(index + 1));
            else expressions.sortKey(targets.get(index).value());
        }
    }

    private void groupingSet(Expr.GroupingSet set, Query.Body body, List<Target> targets) {
        boolean isSets = set.kind() == Expr.GroupingKind.SETS;
        boolean isEmpty =
                isSets && set.elements().equals(List.of(new Expr.Row(List.of(), set.position())));
        boolean isClause = set.kind() == Expr.GroupingKind.DISTINCT;
        out.write(
                isEmpty
                        ? ""
                        : isClause ? "DISTINCT " : isSets ? "GROUPING SETS (" : set.kind() + "(");
        out.list(
                set.elements(),
                ", ",
                element -> {
                    List<Expr> keys =
                            element instanceof Expr.Row row ? row.fields() : List.of(element);
                    boolean enclosed =
                            keys.size() != 1 || (isSets && !(element instanceof Expr.GroupingSet));
                    out.write(enclosed ? "(" : "").list(keys, ", ", key -> key(key, body, targets));
                    out.write(enclosed ? ")" : "");
                });
        out.write(isEmpty || isClause ? "" : ")");
    }

    private List<String> outputNames(Query.Body body) {
        return body instanceof Query.SetOperation operation
                ? outputNames(operation.left().body())
                : QueryMeaning.require(meaning.outputs, body).stream()
                        .map(NamedValue::name)
                        .toList();
    }

    private void finalClauses(Query query, List<Target> targets) {
        if (!query.orderBy().isEmpty())
            out.clause(1, " ORDER BY ")
                    .list(
                            query.orderBy(),
                            ", ",
                            key -> {
                                key(key.expr(), query.body(), targets);
                                out.write(direction(key));
                            });
        if (query.offset() != null) {
            out.clause(0, " OFFSET ");
            expressions.typed(query.offset(), SqlType.INT8).write();
        }
        if (query.limit() != null) limit(query.limit(), query.withTies());
        for (Query.Locking locking : query.locking())
            if (query.body() instanceof Query.Select select)
                select.from().forEach(item -> lock(item, locking));
    }

    static String direction(SortKey key) {
        return (key.descending() ? " DESC" : "")
                + (key.nullsFirst() == key.descending()
                        ? ""
                        : key.nullsFirst() ? " NULLS FIRST" : " NULLS LAST");
    }

    private void limit(Expr count, boolean withTies) {
        out.clause(0, withTies ? " FETCH FIRST (" : " LIMIT ");
        if (count instanceof Expr.NullLiteral && !withTies) out.write("ALL");
        else expressions.typed(count, SqlType.INT8).write();
        out.write(withTies ? ") ROWS WITH TIES" : "");
    }

    private void lock(FromItem item, Query.Locking locking) {
        if (item instanceof FromItem.Join join) {
            lock(join.left(), locking);
            lock(join.right(), locking);
            return;
        }
        ScopeTable table = QueryMeaning.require(meaning.tables, item);
        if (table.relation() == null && !(item instanceof FromItem.Subquery)) return;
        if (!locking.tables().isEmpty()
                && locking.tables().stream().noneMatch(name -> name.name().equals(table.name())))
            return;
        out.clause(
                0,
                " FOR "
                        + words(locking.strength())
                        + " OF "
                        + Identifiers.quote(QueryMeaning.require(itemNames, item)));
        if (locking.waitPolicy() != Query.WaitPolicy.WAIT)
            out.write(" " + words(locking.waitPolicy()));
    }

    static String words(Enum<?> constant) {
        return constant.name().replace('_', ' ');
    }

    private void from(FromItem item, List<FromItem> siblings) {
        switch (item) {
            case FromItem.Join join -> join(join, siblings);
            case FromItem.Table table -> {
                Relation relation = QueryMeaning.require(meaning.tables, item).relation();
                String own =
                        relation == null
                                ? table.name().name()
                                : reader.current().apply(relation).name();
                out.write(
                        (table.name().only() ? "ONLY " : "")
                                + (relation == null
                                        ? Identifiers.quote(own)
                                        : relationName(relation)));
                if (table.alias() != null
                        || !own.equals(itemNames.get(item))
                        || !columnNames(item).equals(ownColumnNames(item))) alias(item);
                if (table.sample() != null) sample(table.sample());
            }
            case FromItem.Subquery subquery -> {
                out.write(subquery.lateral() ? "LATERAL (" : "(");
                query(subquery.query(), List.of(), true, List.of());
                out.write(")");
                alias(item);
            }
            case FromItem.Function function -> {
                if (!function.rowsFrom().isEmpty() || !function.definitions().isEmpty())
                    throw QueryMeaning.unprintable(function);
                out.write(readsAny(function.call(), siblings) ? "LATERAL " : "");
                expressions.of(function.call()).write();
                out.write(function.withOrdinality() ? " WITH ORDINALITY" : "");
                alias(item);
            }
        }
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

    private String relationName(Relation bound) {
        Relation relation = reader.current().apply(bound);
        boolean visible =
                !commonTables.contains(relation.name()) && reader.isVisible().test(relation);
        return (visible ? "" : Identifiers.quote(relation.schema()) + ".")
                + Identifiers.quote(relation.name());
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
        out.write(" " + Identifiers.quote(QueryMeaning.require(itemNames, item)));
        List<String> columns = columnNames(item);
        boolean listed =
                item instanceof FromItem.Function
                        || (item.alias() != null && !item.alias().columns().isEmpty())
                        || !columns.equals(ownColumnNames(item))
                        || (item instanceof FromItem.Join && hasRenamedColumns(item));
        if (listed) out.write(nameList(columns));
    }

    private void join(FromItem.Join join, List<FromItem> siblings) {
        if (join.usingAlias() != null) throw QueryMeaning.unprintable(join);
        List<String> using = meaning.naturalColumns.getOrDefault(join, join.using());
        boolean enclosed = !pretty || join.alias() != null;
        boolean nested =
                pretty && join.right() instanceof FromItem.Join right && right.alias() == null;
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
        if (!using.isEmpty()) out.write(" USING " + nameList(using));
        else if (join.on() != null) {
            out.write(pretty ? " ON " : " ON (");
            expressions.typed(join.on(), SqlType.BOOL).write();
            out.write(pretty ? "" : ")");
        } else if (!isCross) out.write(" ON TRUE");
        out.write(enclosed ? ")" : "");
        if (join.alias() != null) alias(join);
    }
}
