package io.capstan.sql.plpgsql;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Lexeme;
import io.capstan.sql.routine.EmbeddedExpression;
import io.capstan.sql.routine.Variable;
import io.capstan.sql.routine.VariableScope;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Compiles OPEN, FETCH, MOVE and CLOSE.
record CursorStatements(Compilation unit, Source in) {
    /// The words of a direction, and the count that follows them.
    private record Direction(String words, @Nullable TypedExpression count) {
        boolean movesOneRow() {
            return count == null
                    ? !words.endsWith("all")
                    : words.equals("absolute") || words.equals("relative");
        }
    }

    CursorStatements(Compilation unit) {
        this(unit, unit.in);
    }

    boolean atCursor() {
        if (!in.atName()) return false;
        int mark = in.mark();
        VariableScope.Reference found = unit.scope.find(in.dottedName());
        in.rewind(mark);
        return found != null
                && found.variable().type().kind() == TypeKind.REFCURSOR
                && !found.variable().type().isArray();
    }

    private CursorVariable cursor() {
        boolean isCursor = atCursor();
        Lexeme first = in.current();
        VariableScope.Reference found = unit.reference();
        if (!found.fields().isEmpty() || in.at("["))
            throw new SqlException(
                            SqlState.DATATYPE_MISMATCH, "cursor variable must be a simple variable")
                    .at(first.position());
        if (!isCursor)
            throw SqlErrors.of(
                            SqlState.DATATYPE_MISMATCH,
                            "variable \"%s\" must be of type cursor or refcursor",
                            found.variable().name())
                    .at(first.position());
        return new CursorVariable(found.variable());
    }

    /// The option as DECLARE has it.
    String scroll() {
        if (!in.accept("no")) return in.accept("scroll") ? " SCROLL" : "";
        in.expect("scroll");
        return " NO SCROLL";
    }

    Step open() {
        in.expect("open");
        CursorVariable cursor = cursor();
        Compilation.BoundCursor bound = unit.cursors.get(cursor.variable());
        if (bound != null) return openBound(cursor, bound, ";");
        String scroll = scroll();
        if (!in.accept("for")) throw in.errorHere("syntax error, expected \"FOR\"");
        if (in.accept("execute")) {
            DynamicStatement statement = DynamicStatement.compile(unit, ";");
            return Step.of(call -> {
                DynamicStatement.Instance query = statement.instantiate(call);
                cursor.open(call, scroll, query.sql(), query.scope(), query.frame());
            });
        }
        String query = unit.statement(";").text();
        VariableScope scope = unit.scope;
        return Step.of(call -> cursor.open(call, scroll, query, scope, call));
    }

    Step openBound(CursorVariable cursor, Compilation.BoundCursor bound, String terminator) {
        List<EmbeddedExpression> values = arguments(cursor.variable().name(), bound.arguments());
        if (!in.at(terminator)) throw in.syntaxError();
        List<Target> targets = bound.arguments().stream().map(Target::of).toList();
        return Step.of(call -> {
            for (int i = 0; i < values.size(); i++) {
                Object value = values.get(i).evaluate(call);
                targets.get(i).assign(call, value, values.get(i).type());
            }
            cursor.open(call, bound.scroll(), bound.query(), bound.scope(), call);
        });
    }

    private List<EmbeddedExpression> arguments(String cursor, List<Variable> parameters) {
        if (in.at("(") == parameters.isEmpty())
            throw Source.error(
                    "cursor \""
                            + cursor
                            + (parameters.isEmpty() ? "\" has no arguments" : "\" has arguments"),
                    in.current());
        if (!in.accept("(")) return List.of();
        var values = new TreeMap<Integer, EmbeddedExpression>();
        for (int i = 0; i < parameters.size(); i++) {
            Lexeme first = in.current();
            int position = in.peek(1).syntax().equals(":=") ? named(cursor, parameters) : i;
            if (values.put(position, unit.expression(")", ",")) != null)
                throw Source.error(
                        "value for parameter \""
                                + parameters.get(position).name()
                                + "\" of cursor \""
                                + cursor
                                + "\" specified more than once",
                        first);
            if (in.at(")") != (i == parameters.size() - 1))
                throw Source.error(
                        (in.at(")") ? "not enough" : "too many")
                                + " arguments for cursor \""
                                + cursor
                                + '"',
                        in.current());
            in.next();
        }
        return List.copyOf(values.values());
    }

    private int named(String cursor, List<Variable> parameters) {
        Lexeme name = in.next();
        in.expect(":=");
        int position = parameters.stream().map(Variable::name).toList().indexOf(name.value());
        if (position < 0)
            throw Source.error(
                    "cursor \"" + cursor + "\" has no argument named \"" + name.value() + '"',
                    name);
        return position;
    }

    Step fetch() {
        Lexeme keyword = in.next();
        Direction direction = direction();
        CursorVariable cursor = cursor();
        boolean moves = keyword.value().equals("move");
        if (!moves) in.expect("into");
        Destination destination = moves ? null : unit.destination();
        if (!moves && !direction.movesOneRow())
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "FETCH statement cannot return multiple rows")
                    .at(keyword.position());
        TypedExpression count = direction.count();
        return Step.of(call -> {
            Object number =
                    count == null
                            ? ""
                            : count.require(call, "relative or absolute cursor position is null");
            call.counted(
                    cursor.fetch(
                            call,
                            keyword.value() + " " + direction.words() + " " + number,
                            destination));
        });
    }

    private Direction direction() {
        if (in.accept("from", "in") || atCursor()) return new Direction("next", null);
        String words =
                in.at(
                                "next",
                                "prior",
                                "first",
                                "last",
                                "all",
                                "absolute",
                                "relative",
                                "forward",
                                "backward")
                        ? in.next().value()
                        : "";
        boolean mayCount = words.equals("forward") || words.equals("backward");
        if (mayCount && in.accept("all")) words += " all";
        else if (words.isEmpty()
                || words.equals("absolute")
                || words.equals("relative")
                || (mayCount && !in.at("from", "in") && !atCursor())) {
            var direction = new Direction(words, unit.typed(SqlType.INT4, "from", "in"));
            in.next();
            return direction;
        }
        if (!in.accept("from", "in") && !(mayCount && atCursor()))
            throw in.errorHere("expected FROM or IN");
        return new Direction(words, null);
    }

    Step close() {
        in.expect("close");
        return Step.of(cursor()::close);
    }
}
