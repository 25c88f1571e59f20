package io.capstan.sql.plpgsql;

import io.capstan.sql.binder.Variables;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Lexeme;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.routine.EmbeddedExpression;
import io.capstan.sql.routine.EmbeddedStatement;
import io.capstan.sql.routine.RoutineSession;
import io.capstan.sql.routine.Specialization;
import io.capstan.sql.routine.Variable;
import io.capstan.sql.routine.VariableScope;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/// What all parts of the compiler share while they read one body: the variables and labels that are
/// in scope, and the ways to read SQL.
final class Compilation {
    /// A body with more nested statements fails with 54001.
    private static final int MAX_NESTING = 200;

    private static final int STATEMENTS_PER_INTERRUPT_CHECK = 256;

    /// A body with more variables fails with 54000, since finding one walks over the others.
    private static final int MAX_VARIABLES = 20_000;

    /// A cursor variable that was declared with its query.
    record BoundCursor(
            String scroll, String query, List<Variable> arguments, VariableScope scope) {}

    final Source in;
    final Specialization routine;
    final CatalogNamespace names;
    final Deque<Jump.Label> labels = new ArrayDeque<>();
    final Map<Variable, BoundCursor> cursors = new LinkedHashMap<>();
    final List<Variable> outputs = new ArrayList<>();
    VariableScope scope;
    private final Runnable checkInterrupt;
    private int slotCount = 1;
    private int nesting;
    private int statements;

    Compilation(
            Source in,
            Specialization routine,
            RoutineSession session,
            Variables.Conflict conflict) {
        this.in = in;
        this.routine = routine;
        names = session.names();
        checkInterrupt = session.context().functions()::checkInterrupt;
        scope = VariableScope.of(routine.definition().name(), conflict);
    }

    int slotCount() {
        return slotCount;
    }

    Variable declare(String name, SqlType type) {
        return declare(name, type, false, false);
    }

    Variable declare(String name, SqlType type, boolean constant, boolean notNull) {
        if (slotCount > MAX_VARIABLES)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a routine can have at most %s variables",
                    MAX_VARIABLES);
        var variable = new Variable(name, slotCount++, type, constant, notNull);
        scope = scope.with(name, variable);
        return variable;
    }

    /// Compiles the inside of a loop or block.
    <T> T within(Jump.Label label, Supplier<T> inside) {
        VariableScope outer = scope;
        scope = scope.block(label.name());
        labels.push(label);
        T compiled = inside.get();
        labels.pop();
        scope = outer;
        return compiled;
    }

    /// Compiles one statement or declaration.
    <T> T nested(Supplier<T> statement) {
        if (++statements % STATEMENTS_PER_INTERRUPT_CHECK == 0) checkInterrupt.run();
        if (++nesting > MAX_NESTING)
            throw SqlErrors.of(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "statements are nested more than %s levels deep",
                    MAX_NESTING);
        T compiled = statement.get();
        nesting--;
        return compiled;
    }

    /// Reads an expression up to one of the terminators, the first of which errors name.
    EmbeddedExpression expression(String... terminators) {
        return expression("SQL expression", List.of(terminators));
    }

    EmbeddedExpression expression(String contextLabel, List<String> terminators) {
        Lexeme first = in.current();
        String text =
                in.until(
                        terminators.getFirst().toUpperCase(Locale.ROOT),
                        terminators.toArray(String[]::new));
        if (text.isEmpty()) throw in.errorHere("missing expression");
        return expressionOf(text, first, contextLabel);
    }

    EmbeddedExpression expressionOf(String text, Lexeme first, String contextLabel) {
        if (first.syntax().equals("select"))
            throw Source.error(
                    "syntax error at or near \"" + text.substring(0, first.value().length()) + '"',
                    first);
        Statement syntax =
                parse(EmbeddedExpression.PREFIX + text, first, EmbeddedExpression.PREFIX.length());
        if (syntax instanceof Command.Unsupported(String feature, int _))
            throw SqlException.unsupported(feature).at(first.position());
        return new EmbeddedExpression(text, (Query) syntax, scope, contextLabel);
    }

    TypedExpression typed(SqlType type, String... terminators) {
        return new TypedExpression(expression(terminators), type);
    }

    EmbeddedStatement statement(String... terminators) {
        Lexeme first = in.current();
        String text = in.until(terminators[0].toUpperCase(Locale.ROOT), terminators);
        if (text.isEmpty()) throw in.errorHere("missing SQL statement");
        return statementOf(text, first);
    }

    EmbeddedStatement statementOf(String text, Lexeme first) {
        return new EmbeddedStatement(text, parse(text, first, 0), scope, "SQL statement");
    }

    /// Moves the position of a syntax error from the text to the body.
    private static Statement parse(String text, Lexeme first, int prefixLength) {
        try {
            return Parser.parse(text).getFirst();
        } catch (SqlException error) {
            int position = error.position();
            throw position == SqlException.NO_POSITION
                    ? error
                    : error.withoutPosition().at(first.position() + position - 1 - prefixLength);
        }
    }

    /// Reads the name of a variable or of a field.
    VariableScope.Reference reference() {
        Lexeme first = in.current();
        List<String> parts = in.dottedName();
        VariableScope.Reference found = scope.find(parts);
        if (found == null)
            throw Source.error(
                    "\"" + String.join(".", parts) + "\" is not a known variable", first);
        return found;
    }

    Target target() {
        Lexeme first = in.current();
        return assignable(reference(), first.position());
    }

    static Target assignable(VariableScope.Reference reference, int position) {
        if (reference.variable().constant())
            throw SqlErrors.of(
                            SqlState.ERROR_IN_ASSIGNMENT,
                            "variable \"%s\" is declared CONSTANT",
                            reference.variable().name())
                    .at(position);
        return Target.of(reference);
    }

    Destination destination() {
        List<Target> targets = new ArrayList<>();
        do {
            Lexeme first = in.current();
            Target target = target();
            if (!(target instanceof Target.Field) && target.variable().isRow()) {
                if (!targets.isEmpty())
                    throw Source.error(
                            "\"" + target.variable().name() + "\" is not a scalar variable", first);
                if (in.at(","))
                    throw Source.error(
                            "record variable cannot be part of multiple-item INTO list",
                            in.current());
                return new Destination(List.of(target), true);
            }
            targets.add(target);
        } while (in.accept(","));
        return new Destination(List.copyOf(targets), false);
    }
}
