package io.capstan.sql.plpgsql;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Lexeme;
import io.capstan.sql.routine.EmbeddedExpression;
import io.capstan.sql.routine.Variable;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compiles LOOP, WHILE, FOR and FOREACH. Every round may be cancelled.
record Loops(Compilation unit, Source in, Jump.Label label) {
    Loops(Compilation unit, @Nullable String name) {
        this(unit, unit.in, new Jump.Label(name, true));
    }

    Statements.Compiled loop() {
        return unit.within(
                label,
                () ->
                        switch (in.next().value()) {
                            case "loop" ->
                                    new Statements.Compiled("LOOP", repeat(null, bodyAfterLoop()));
                            case "while" ->
                                    new Statements.Compiled(
                                            "WHILE",
                                            repeat(unit.typed(SqlType.BOOL, "loop"), body()));
                            case "foreach" ->
                                    new Statements.Compiled("FOREACH over array", overArray());
                            default -> forLoop();
                        });
    }

    private Step body() {
        in.expect("loop");
        return bodyAfterLoop();
    }

    private Step bodyAfterLoop() {
        var statements = new Statements(unit);
        Step body = statements.sequence();
        in.expect("end", "loop");
        statements.endLabel(label.name());
        return body;
    }

    private Step repeat(@Nullable TypedExpression condition, Step body) {
        Jump.Label own = label;
        return call -> {
            while (condition == null || condition.holds(call)) {
                call.step();
                Jump jump = body.run(call);
                if (own.ends(jump)) return own.leave(jump);
            }
            return null;
        };
    }

    /// What follows IN decides whether the name before it is a new variable.
    private Statements.Compiled forLoop() {
        int variable = in.mark();
        Lexeme first = in.current();
        int names = 0;
        for (boolean more = true; more; more = in.accept(",")) names += in.dottedName().size();
        in.expect("in");
        int source = in.mark();
        if (new CursorStatements(unit).atCursor()) {
            if (names > 1)
                throw Source.error("cursor FOR loop must have only one target variable", first);
            return new Statements.Compiled("FOR over cursor", overCursor(first.value()));
        }
        boolean counts =
                !in.at("execute") && !in.until("LOOP", "loop", "..").isEmpty() && in.at("..");
        in.rewind(source);
        if (counts) {
            if (names > 1)
                throw Source.error("integer FOR loop must have only one target variable", first);
            return new Statements.Compiled(
                    "FOR with integer loop variable", overIntegers(first.value()));
        }
        in.rewind(variable);
        Destination destination =
                destination(
                        first,
                        "loop variable of loop over rows must be a record variable or list of scalar variables");
        if (in.at("reverse"))
            throw Source.error("cannot specify REVERSE in query FOR loop", in.current());
        boolean dynamic = in.accept("execute");
        RowSource rows =
                dynamic
                        ? DynamicStatement.compile(unit, "loop")
                        : RowSource.of(unit.statement("loop"));
        int bodyStart = in.mark();
        Step body = body();
        return new Statements.Compiled(
                dynamic ? "FOR over EXECUTE statement" : "FOR over SELECT rows",
                new RowLoop(label, rows, destination, body, RowLoop.traitsSince(bodyStart, in)));
    }

    private Destination destination(Lexeme first, String ifUnknown) {
        int mark = in.mark();
        if (unit.scope.find(in.dottedName()) == null && !in.at(","))
            throw Source.error(ifUnknown, first);
        in.rewind(mark);
        Destination destination = unit.destination();
        in.expect("in");
        return destination;
    }

    private Step overIntegers(String name) {
        boolean reverse = in.accept("reverse");
        TypedExpression lower = unit.typed(SqlType.INT4, "..");
        in.expect("..");
        TypedExpression upper = unit.typed(SqlType.INT4, "loop", "by");
        TypedExpression by = in.accept("by") ? unit.typed(SqlType.INT4, "loop") : null;
        Variable counter = unit.declare(name, SqlType.INT4);
        Step body = body();
        Jump.Label own = label;
        return call -> {
            long from = (Long) lower.require(call, "lower bound of FOR loop cannot be null");
            long to = (Long) upper.require(call, "upper bound of FOR loop cannot be null");
            long stride =
                    by == null ? 1 : (Long) by.require(call, "BY value of FOR loop cannot be null");
            if (stride <= 0)
                throw new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "BY value of FOR loop must be greater than zero");
            Jump jump = null;
            for (long i = from;
                    (reverse ? i >= to : i <= to) && !own.ends(jump);
                    i += reverse ? -stride : stride) {
                call.step();
                call.set(counter, i);
                jump = body.run(call);
            }
            call.setFound(reverse ? from >= to : from <= to);
            return own.leave(jump);
        };
    }

    private Step overCursor(String name) {
        Lexeme first = in.current();
        CursorVariable cursor = new CursorVariable(unit.reference().variable());
        Compilation.BoundCursor bound = unit.cursors.get(cursor.variable());
        if (bound == null)
            throw Source.error("cursor FOR loop must use a bound cursor variable", first);
        Step open = new CursorStatements(unit).openBound(cursor, bound, "loop");
        Destination destination = Destination.of(unit.declare(name, SqlType.RECORD));
        Step body = body();
        Jump.Label own = label;
        return call -> {
            Object nameBefore = call.get(cursor.variable());
            var _ = open.run(call);
            Jump jump = null;
            boolean found = false;
            try (var rows = new LoopCursor(cursor, call)) {
                while (!own.ends(jump) && rows.fetch(destination)) {
                    call.step();
                    found = true;
                    jump = body.run(call);
                }
                rows.closeCursor();
            }
            call.set(cursor.variable(), nameBefore);
            call.setFound(found);
            return own.leave(jump);
        };
    }

    private Step overArray() {
        Lexeme first = in.current();
        int mark = in.mark();
        if (unit.scope.find(in.dottedName()) == null)
            throw Source.error(
                    "loop variable of FOREACH must be a known variable or list of variables",
                    first);
        in.rewind(mark);
        Destination destination = unit.destination();
        int slice = in.accept("slice") ? dimensions() : 0;
        in.expect("in", "array");
        EmbeddedExpression array = unit.expression("loop");
        Step body = body();
        Jump.Label own = label;
        return call -> {
            Object value = array.evaluate(call);
            SqlType type = array.type().base();
            List<? extends @Nullable Object> parts =
                    parts(value, type, slice, destination.targets().getFirst().type(call));
            Jump jump = null;
            for (int i = 0; i < parts.size() && !own.ends(jump); i++) {
                call.step();
                destination.assignValue(call, parts.get(i), slice == 0 ? type.element() : type);
                jump = body.run(call);
            }
            call.setFound(!parts.isEmpty());
            return own.leave(jump);
        };
    }

    private int dimensions() {
        if (in.current().kind() != Lexeme.Kind.OTHER_LITERAL
                || !in.current().value().matches("\\d{1,9}")) throw in.syntaxError();
        return Integer.parseInt(in.next().value());
    }

    private static List<? extends @Nullable Object> parts(
            @Nullable Object value, SqlType type, int slice, SqlType variableType) {
        if (value == null)
            throw new SqlException(
                    SqlState.NULL_VALUE_NOT_ALLOWED, "FOREACH expression must not be null");
        if (!(value instanceof ArrayValue array))
            throw SqlErrors.of(
                    SqlState.DATATYPE_MISMATCH,
                    "FOREACH expression must yield an array, not type %s",
                    type.displayName());
        int dimensions = array.dimensions().size();
        if (slice > dimensions)
            throw SqlErrors.of(
                    SqlState.ARRAY_SUBSCRIPT_ERROR,
                    "slice dimension (%s) is out of the valid range 0..%s",
                    slice,
                    dimensions);
        if (variableType.isArray() != (slice > 0))
            throw new SqlException(
                    SqlState.DATATYPE_MISMATCH,
                    slice > 0
                            ? "FOREACH ... SLICE loop variable must be of an array type"
                            : "FOREACH loop variable must not be of an array type");
        if (slice == 0) return array.elements();
        List<ArrayValue.Dimension> shape =
                array.dimensions().subList(dimensions - slice, dimensions);
        int size = ArrayValue.elementCount(shape);
        List<ArrayValue> slices = new ArrayList<>();
        for (int at = 0; at < array.size(); at += size)
            slices.add(
                    new ArrayValue(
                            shape, new ArrayList<>(array.elements().subList(at, at + size))));
        return slices;
    }
}
