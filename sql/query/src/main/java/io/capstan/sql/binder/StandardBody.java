package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Parameter;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.QueryText;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The body of a routine that is written with RETURN or BEGIN ATOMIC. Its names get their meaning
/// when the routine is created, so it is stored with all of them in full, and with `$1` for a
/// parameter. A session sees it in PostgreSQL's layout.
public record StandardBody(RoutineDefinition routine) implements Variables {
    public static Optional<StandardBody> of(CatalogEntry entry) {
        return entry instanceof RoutineDefinition routine
                        && routine.body().language() == RoutineDefinition.Language.STANDARD
                ? Optional.of(new StandardBody(routine))
                : Optional.empty();
    }

    /// A binder for [#bind].
    public static StatementBinder binder(Namespace names) {
        return StatementBinder.withoutParameters(names, DmlQueries::bind).withoutPolicies();
    }

    /// Binds all statements of `text` for their names, and returns them.
    public List<Statement> bind(StatementBinder binder, QueryText text) {
        List<Statement> statements = Parser.parseStandardBody(text.source());
        StatementBinder inBody = binder.withVariables(this);
        for (Statement statement : statements) {
            var _ = columnsOf(statement, inBody);
        }
        return statements;
    }

    /// Binds a query or a change of rows without planning it.
    public static List<OutputColumn> columnsOf(Statement statement, StatementBinder binder) {
        return statement instanceof Query query
                ? binder.columnsOf(query)
                : DmlQueries.bind(statement, binder).columns();
    }

    /// The routine with the text to store. Empty if the body is invalid, or cannot be printed.
    ///
    /// @param current gives relations and their columns the names that the result is to use
    public Optional<RoutineDefinition> qualified(Namespace names, UnaryOperator<Relation> current) {
        return print(names, PrintedNames.Reader.forStorage(current), false)
                .map(routine::withBodyText);
    }

    /// For a new routine: `'now'` and the like become the present time. Empty if the body is
    /// invalid.
    public Optional<StandardBody> withFixedTimes(Namespace names) {
        StatementBinder binder = binder(names);
        var text = new QueryText(routine.body().text());
        try {
            var _ = bind(binder, text);
        } catch (SqlException _) {
            names.typeContext().checkInterrupt();
            return Optional.empty();
        }
        for (TypeUses.Literal time : binder.typeUses().times())
            if (text.hasAt(time.position(), time.text()))
                text.replaceName(
                        time.position(),
                        Identifiers.quoteLiteral(
                                TextFormat.format(time.type(), time.value(), TypeContext.UTC)));
        return of(routine.withBodyText(text.edited()));
    }

    /// The text for a session. `names` have its search path, and the body's bindings.
    public String shown(Namespace names) {
        return print(names, PrintedNames.Reader.withSearchPathOf(names), true)
                .orElse(routine.body().text());
    }

    private Optional<String> print(
            Namespace names, PrintedNames.Reader reader, boolean namesParameters) {
        var text = new QueryText(routine.body().text());
        var explicit = new ExplicitViewText(names, text);
        var state = new BindingState(names, new ParameterTypes(List.of(), 0), DmlQueries::bind);
        state.collect(explicit);
        try {
            List<Statement> statements =
                    bind(new StatementBinder(state, Scope.root(names)).withoutPolicies(), text);
            noteParameters(explicit.meaning, namesParameters);
            boolean isReturn = text.source().regionMatches(true, 0, "return", 0, "return".length());
            var printer =
                    new QueryPrinter(
                            explicit.meaning,
                            text.source(),
                            names,
                            reader,
                            false,
                            isReturn ? DefinitionLayout.onOneLine() : new DefinitionLayout(0));
            if (isReturn) printReturn((Query) statements.getFirst(), printer);
            else printBlock(statements, printer);
            Set<String> known = explicit.meaning.names();
            known.addAll(inputNames());
            known.addAll(List.of(routine.name(), "return"));
            return Optional.of(printer.out.toString())
                    .filter(printed -> text.keepsItsClausesIn(printed, known));
        } catch (SqlException _) {
            state.checkInterrupt();
            return Optional.empty();
        }
    }

    private static void printReturn(Query query, QueryPrinter printer) {
        printer.out.write("RETURN ");
        printer.expressions
                .typed(((Query.Select) query.body()).items().getFirst().expr(), SqlType.TEXT)
                .write();
    }

    private static void printBlock(List<Statement> statements, QueryPrinter printer) {
        printer.out.write("BEGIN ATOMIC\n");
        printer.out.indent = 1;
        for (Statement statement : statements) {
            printer.statement(statement, false);
            printer.out.write(";\n");
        }
        printer.out.write("END");
    }

    private void noteParameters(QueryMeaning meaning, boolean byName) {
        for (Expr expr : meaning.values.keySet()) {
            if (expr instanceof Expr.Parameter parameter)
                meaning.parameters.put(expr, use(List.of("$" + parameter.number()), byName));
            if (expr instanceof Expr.ColumnRef name
                    && !meaning.columns.containsKey(name)
                    && meaning.asCall(name).isEmpty())
                meaning.parameters.put(
                        expr,
                        use(
                                Stream.concat(name.qualifier().stream(), Stream.of(name.name()))
                                        .toList(),
                                byName));
        }
    }

    private QueryMeaning.ParameterUse use(List<String> written, boolean byName) {
        List<String> parts = withoutRoutine(written);
        int index = indexOf(parts.getFirst());
        String field = parts.size() > 1 ? parts.getLast() : null;
        String name = inputNames().get(index);
        return byName && !name.isEmpty()
                ? new QueryMeaning.ParameterUse(
                        Identifiers.quote(name),
                        Identifiers.quote(routine.name()) + "." + Identifiers.quote(name),
                        field)
                : new QueryMeaning.ParameterUse("$" + (index + 1), "$" + (index + 1), field);
    }

    private List<String> inputNames() {
        return routine.inputs().stream().map(RoutineDefinition.Parameter::name).toList();
    }

    private int indexOf(String name) {
        List<String> names = inputNames();
        for (int i = 0; i < names.size(); i++)
            if (name.equals(names.get(i)) || name.equals("$" + (i + 1))) return i;
        return -1;
    }

    private List<String> withoutRoutine(List<String> parts) {
        return parts.size() > 1
                        && parts.getFirst().equals(routine.name())
                        && indexOf(parts.get(1)) >= 0
                ? parts.subList(1, parts.size())
                : parts;
    }

    @Override
    public Conflict conflict() {
        return Conflict.USE_COLUMN;
    }

    @Override
    public boolean declares(List<String> parts) {
        return indexOf(withoutRoutine(parts).getFirst()) >= 0;
    }

    @Override
    public Expression value(List<String> written) {
        List<String> parts = withoutRoutine(written);
        int index = indexOf(parts.getFirst());
        var whole = new Parameter(index + 1, routine.inputs().get(index).type().asType());
        if (parts.size() == 1) return whole;
        if (parts.size() > 2 || !whole.type().is(SqlType.RECORD))
            throw QueryMeaning.unprintable(whole);
        return CompositeBinder.fieldsOf(new Operand(whole, SqlException.NO_POSITION)).stream()
                .filter(field -> field.name().equals(parts.getLast()))
                .findFirst()
                .orElseThrow(() -> QueryMeaning.unprintable(whole))
                .value();
    }

    @Override
    public Optional<Relation> table(String name) {
        return Optional.empty();
    }
}
