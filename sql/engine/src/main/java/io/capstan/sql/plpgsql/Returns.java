package io.capstan.sql.plpgsql;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Lexeme;
import io.capstan.sql.routine.Converter;
import io.capstan.sql.routine.EmbeddedExpression;
import io.capstan.sql.routine.ResultSet;
import io.capstan.sql.routine.Rows;
import io.capstan.sql.routine.Specialization;
import io.capstan.sql.routine.Variable;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Compiles RETURN, RETURN NEXT and RETURN QUERY.
record Returns(Compilation unit, Source in, Specialization routine) {
    Returns(Compilation unit) {
        this(unit, unit.in, unit.routine);
    }

    Statements.Compiled statement() {
        Lexeme keyword = in.next();
        if (!in.at("next", "query")
                || (!routine.definition().returnsSet()
                        && unit.scope.find(List.of(in.syntax())) != null))
            return new Statements.Compiled("RETURN", plain());
        String kind = "RETURN " + in.next().value().toUpperCase(Locale.ROOT);
        if (!routine.definition().returnsSet())
            throw SqlErrors.of(
                            SqlState.DATATYPE_MISMATCH,
                            "cannot use %s in a non-SETOF function",
                            kind)
                    .at(keyword.position());
        return new Statements.Compiled(kind, kind.endsWith("NEXT") ? next() : query());
    }

    private Step plain() {
        RoutineDefinition definition = routine.definition();
        if (!definition.returnsSet() && !routine.returnsVoid() && unit.outputs.isEmpty()) {
            EmbeddedExpression value = unit.expression(";");
            return call -> {
                call.result = value.evaluate(call);
                call.resultType = value.type();
                return Jump.RETURN;
            };
        }
        if (in.at(";")) return _ -> Jump.RETURN;
        if (definition.isProcedure())
            throw Source.error("RETURN cannot have a parameter in a procedure", in.current());
        if (definition.returnsSet())
            throw refusal("RETURN", "returning set").withHint("Use RETURN NEXT or RETURN QUERY.");
        throw refusal("RETURN", routine.returnsVoid() ? "returning void" : "with OUT parameters");
    }

    private SqlException refusal(String statement, String function) {
        return SqlErrors.of(
                        SqlState.DATATYPE_MISMATCH,
                        "%s cannot have a parameter in function %s",
                        statement,
                        function)
                .at(in.current().position());
    }

    private Step next() {
        List<Variable> outputs = List.copyOf(unit.outputs);
        Specialization function = routine;
        if (!outputs.isEmpty()) {
            if (!in.at(";")) throw refusal("RETURN NEXT", "with OUT parameters");
            return Step.of(call -> results(call).add(outputValue(outputs, function, call)));
        }
        EmbeddedExpression expression = unit.expression(";");
        var converter = new Converter();
        SqlType type = routine.resultType();
        return Step.of(call -> {
            Object value = expression.evaluate(call);
            results(call)
                    .add(
                            function.returnsRow()
                                    ? row(
                                            value,
                                            type,
                                            "returned record type does not match expected record type")
                                    : converter.convert(
                                            value, expression.type(), type, call.functions()));
        });
    }

    private Step query() {
        RowSource source =
                in.accept("execute")
                        ? DynamicStatement.compile(unit, ";")
                        : RowSource.of(unit.statement(";"));
        SqlType type = routine.resultType();
        boolean returnsRow = routine.returnsRow();
        List<SqlType.Field> expected =
                returnsRow ? type.fields() : List.of(new SqlType.Field("", type));
        return Step.of(call ->
                call.counted(
                        source.withRows(
                                call,
                                (rows, rowType) -> {
                                    if (expected.isEmpty())
                                        throw new SqlException(
                                                SqlState.FEATURE_NOT_SUPPORTED,
                                                "materialize mode required, but it is not allowed in this context");
                                    Rows.requireSameTypes(
                                            rowType.fields(),
                                            expected,
                                            "structure of query does not match function result type");
                                    for (@Nullable Object[] row : rows)
                                        results(call)
                                                .add(
                                                        returnsRow
                                                                ? new RecordValue(
                                                                        expected,
                                                                        Arrays.asList(row))
                                                                : row[0]);
                                    return rows.size();
                                })));
    }

    private static ResultSet results(Activation call) {
        return Objects.requireNonNull(call.results);
    }

    static @Nullable RecordValue row(@Nullable Object value, SqlType type, String mismatch) {
        if (value == null) return null;
        if (value instanceof RecordValue row) return Rows.as(row, type, mismatch);
        throw new SqlException(
                SqlState.DATATYPE_MISMATCH,
                "cannot return non-composite value from function returning composite type");
    }

    /// The present values of the output parameters, as the routine's result.
    static @Nullable Object outputValue(
            List<Variable> outputs, Specialization routine, Activation call) {
        if (outputs.size() == 1 && !routine.definition().isProcedure())
            return call.get(outputs.getFirst());
        List<@Nullable Object> values = new ArrayList<>(outputs.size());
        for (Variable output : outputs) values.add(call.get(output));
        return new RecordValue(routine.resultType().fields(), values);
    }
}
