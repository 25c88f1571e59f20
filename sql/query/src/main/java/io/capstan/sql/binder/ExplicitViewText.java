package io.capstan.sql.binder;

import static java.util.stream.Collectors.joining;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.QueryText;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.View;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Writes the query of a view so that a new view made from it has the same meaning.
///
/// The stored text is the author's, and leaves things to the catalog of that day. Binding it shows
/// what they meant. If `pets` had the columns `id` and `name`, then `SELECT * FROM pets WHERE id >
/// 1` becomes `SELECT pets.id, pets.name FROM pets WHERE pets.id > 1`.
public final class ExplicitViewText {
    private final Namespace reader;
    private final QueryText text;
    final QueryMeaning meaning = new QueryMeaning();

    ExplicitViewText(Namespace reader, QueryText text) {
        this.reader = reader;
        this.text = text;
    }

    /// The text for a session with the search path of `reader`.
    public static String of(View view, String storedSql, Namespace reader) {
        var explicit = new ExplicitViewText(reader, new QueryText(storedSql));
        Namespace names = reader.forView(view);
        BindingState state = newState(names);
        state.collect(explicit);
        Query query = explicit.text.parse();
        BoundQuery bound;
        try {
            bound = bind(view, query, state, names);
        } catch (SqlException _) {
            // One view that cannot be read any more must not hide the others in `pg_views`.
            state.checkInterrupt();
            return storedSql;
        }
        List<String> columns = view.columns().stream().map(Column::name).toList();
        return bound.columns().stream().map(NamedValue::name).toList().equals(columns)
                ? explicit.text.edited()
                : renamed(explicit.text.edited(), view.name(), columns);
    }

    /// The query in PostgreSQL's layout, with its leading space. It is the result of [#of] for a
    /// query with syntax that [QueryPrinter] does not know.
    public static String printed(
            View view, String storedSql, Namespace reader, boolean pretty, int wrapColumn) {
        Namespace names = reader.forView(view);
        return print(
                        view,
                        storedSql,
                        names,
                        PrintedNames.Reader.withSearchPathOf(reader),
                        pretty,
                        wrapColumn)
                .filter(text -> fits(view, text, names))
                .orElseGet(() -> " " + of(view, storedSql, reader));
    }

    /// The query with every name in full, so that no search path matters. Empty if it cannot be
    /// printed. Check the result with [#fits].
    ///
    /// @param current gives relations and their columns the names that the result is to use
    public static Optional<String> qualified(
            View view, String storedSql, Namespace names, UnaryOperator<Relation> current) {
        return print(
                view,
                storedSql,
                names.forView(view),
                PrintedNames.Reader.forStorage(current),
                false,
                -1);
    }

    /// Whether the text is a query with the view's columns. `names` are those inside the view.
    public static boolean fits(View view, String text, Namespace names) {
        BindingState state = newState(names);
        try {
            Query query = Parser.parseQuery(text);
            List<NamedValue> columns = bind(view, query, state, names).columns();
            return columns.size() == view.columns().size()
                    && IntStream.range(0, columns.size())
                            .allMatch(i -> columns.get(i).type().is(view.columns().get(i).type()));
        } catch (SqlException _) {
            state.checkInterrupt();
            return false;
        }
    }

    /// The columns of the view's query; none if it cannot be read any more.
    public static List<OutputColumn> columns(View view, Namespace reader) {
        Namespace names = reader.forView(view);
        BindingState state = newState(names);
        try {
            return NamedValue.describe(bind(view, view.query(), state, names).columns());
        } catch (SqlException _) {
            state.checkInterrupt();
            return List.of();
        }
    }

    private static Optional<String> print(
            View view,
            String storedSql,
            Namespace names,
            PrintedNames.Reader reader,
            boolean pretty,
            int wrapColumn) {
        var explicit = new ExplicitViewText(names, new QueryText(storedSql));
        BindingState state = newState(names);
        state.collect(explicit);
        Query query = explicit.text.parse();
        try {
            var _ = bind(view, query, state, names);
            var printer =
                    new QueryPrinter(
                            explicit.meaning,
                            explicit.text.source(),
                            names,
                            reader,
                            pretty,
                            new DefinitionLayout(wrapColumn));
            printer.view(query, view.columns().stream().map(Column::name).toList());
            return Optional.of(printer.out.toString())
                    .filter(printed ->
                            explicit.text.keepsItsClausesIn(printed, explicit.meaning.names()));
        } catch (SqlException _) {
            state.checkInterrupt();
            return Optional.empty();
        }
    }

    /// The stored condition of a policy on `table` in PostgreSQL's layout, for a session with the
    /// search path of `reader`. `names` are those inside the policy.
    public static String condition(
            Relation table, String storedSql, Namespace names, Namespace reader) {
        return printCondition(table, storedSql, names, PrintedNames.Reader.withSearchPathOf(reader))
                .orElse(storedSql);
    }

    /// The condition of a new policy with every name in full. Empty if it cannot be printed.
    public static Optional<String> qualifiedCondition(Relation table, String sql, Namespace names) {
        return printCondition(
                table, sql, names, PrintedNames.Reader.forStorage(relation -> relation));
    }

    private static Optional<String> printCondition(
            Relation table, String condition, Namespace names, PrintedNames.Reader reader) {
        var text =
                new QueryText(
                        "SELECT FROM "
                                + sql(List.of(table.schema()), table.name())
                                + " WHERE "
                                + condition);
        var explicit = new ExplicitViewText(names, text);
        BindingState state = newState(names);
        state.policies = new PolicyBinder(state, Optional.empty());
        state.collect(explicit);
        try {
            Query query = text.parse();
            var _ = new QueryBinder(state, Scope.root(names)).bind(query);
            var select = (Query.Select) query.body();
            var printer =
                    new QueryPrinter(
                            explicit.meaning,
                            text.source(),
                            names,
                            reader,
                            false,
                            new DefinitionLayout(0));
            printer.tables.name(select.from().getFirst());
            printer.over(
                    reader.storesText() ? null : select.from().getFirst(),
                    () ->
                            printer.expressions.typed(
                                    Objects.requireNonNull(select.where()), SqlType.BOOL));
            return Optional.of(printer.out.toString())
                    .filter(printed ->
                            text.keepsItsClausesIn(
                                    "SELECT FROM WHERE " + printed, explicit.meaning.names()));
        } catch (SqlException _) {
            state.checkInterrupt();
            return Optional.empty();
        }
    }

    /// The query with the schema of every relation and the table of every column.
    public static String withAllSchemas(String sql, Namespace names, Namespace withoutPath) {
        var explicit = new ExplicitViewText(withoutPath, new QueryText(sql));
        BindingState state = newState(names);
        state.policies = new PolicyBinder(state, Optional.empty());
        state.collect(explicit);
        var _ = new QueryBinder(state, Scope.root(names)).bind(explicit.text.parse());
        return explicit.text.edited();
    }

    private static BoundQuery bind(View view, Query query, BindingState state, Namespace names) {
        return state.bindView(
                view,
                () -> new QueryBinder(state, Scope.root(names)).bind(query),
                bound -> bound.columns().stream().map(NamedValue::type).toList());
    }

    private static BindingState newState(Namespace names) {
        return new BindingState(
                names,
                new ParameterTypes(List.of(), 0),
                (_, _) -> {
                    throw SqlException.unsupported("a data-modifying statement in a view");
                });
    }

    private static String renamed(String query, String alias, List<String> columns) {
        String list = columns.stream().map(Identifiers::quote).collect(joining(", "));
        return "SELECT "
                + list
                + " FROM ("
                + query
                + ") "
                + Identifiers.quote(alias)
                + " ("
                + list
                + ")";
    }

    void table(QualifiedName name, Relation relation) {
        if (name.schema() == null
                && reader.relation(null, name.name())
                        .filter(found -> found.oid() == relation.oid())
                        .isEmpty()) {
            text.replaceName(name.position(), sql(List.of(relation.schema()), relation.name()));
        }
    }

    void column(Expr.ColumnRef reference, NamedValue column, Scope scope) {
        meaning.noteColumn(reference, column, scope);
        if (reference.qualifier().isEmpty()) {
            nameOf(column, List.of(), scope)
                    .ifPresent(name -> text.replaceName(reference.position(), name));
        }
    }

    /// The star stays if no name reaches one of its columns, because another has the same.
    void star(Expr.Star star, List<NamedValue> columns, Scope scope) {
        meaning.noteStar(star, columns, scope);
        List<String> names =
                columns.stream()
                        .flatMap(column -> nameOf(column, star.qualifier(), scope).stream())
                        .toList();
        if (names.size() == columns.size()) {
            text.replaceStar(star.position(), names);
        }
    }

    void fields(Expr row, List<NamedValue> fields) {
        meaning.fields.put(row, fields);
        if (row instanceof Expr.ColumnRef column) {
            String prefix = "(" + sql(column.qualifier(), column.name()) + ").";
            text.replaceStar(
                    row.position(),
                    fields.stream()
                            .map(field -> prefix + Identifiers.quote(field.name()))
                            .toList());
        }
    }

    void naturalJoin(FromItem.Join join, List<String> columns) {
        text.replaceNatural(join, columns);
        meaning.naturalColumns.put(join, columns);
    }

    private static Optional<String> nameOf(NamedValue column, List<String> written, Scope scope) {
        List<String> qualifier =
                written.isEmpty()
                                && column.value() instanceof SlotValue slot
                                && slot.table() != null
                        ? List.of(slot.table())
                        : written;
        return Stream.of(qualifier, List.<String>of())
                .filter(candidate -> finds(candidate, column, scope))
                .map(candidate -> sql(candidate, column.name()))
                .findFirst();
    }

    private static boolean finds(List<String> qualifier, NamedValue column, Scope scope) {
        try {
            var reference = new Expr.ColumnRef(qualifier, column.name(), column.position());
            return Expressions.same(scope.column(reference).value(), column.value());
        } catch (SqlException _) {
            return false;
        }
    }

    private static String sql(List<String> qualifier, String name) {
        return Stream.concat(qualifier.stream(), Stream.of(name))
                .map(Identifiers::quote)
                .collect(joining("."));
    }
}
