package io.capstan.sql.routine;

import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.CatalogRoutines;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// A routine with the types that its parameters and its result have in a call.
///
/// @param parameterTypes of all parameters, also those for output
/// @param resultType for a set, that of one value
/// @param signature as CONTEXT shows it, such as `add(integer,integer)`
public record Specialization(
        RoutineDefinition definition,
        List<SqlType> parameterTypes,
        SqlType resultType,
        String signature) {
    /// `argumentTypes` are those of the parameters that a call passes.
    public static Specialization of(
            RoutineDefinition definition,
            List<SqlType> argumentTypes,
            SqlType resultType,
            CatalogNamespace names) {
        List<SqlType> types = new ArrayList<>();
        boolean returnsRow = definition.returnsOutputRow();
        int input = 0;
        int output = 0;
        for (RoutineDefinition.Parameter parameter : definition.parameters()) {
            if (definition.isPassed(parameter)) types.add(argumentTypes.get(input++));
            else types.add(returnsRow ? resultType.fields().get(output).type() : resultType);
            if (parameter.mode().isOutput()) output++;
        }
        return new Specialization(
                definition,
                List.copyOf(types),
                resultType,
                names.descriptions().of(definition).substring("function ".length()));
    }

    /// For checking a body, in which every polymorphic type then counts as `integer`.
    public static Specialization forValidation(
            RoutineDefinition definition, CatalogNamespace names) {
        FunctionDefinition callable =
                new CatalogRoutines(names.catalog(), names.functions())
                        .callable(definition)
                        .definition();
        List<SqlType> types =
                callable.signature().parameters().stream()
                        .map(part -> part.type().example())
                        .toList();
        List<SqlType.Field> columns =
                callable.signature().results().stream()
                        .map(part -> new SqlType.Field(part.name(), part.type().example()))
                        .toList();
        return of(
                definition,
                types,
                definition.returnsOutputRow() ? SqlType.record(columns) : columns.getFirst().type(),
                names);
    }

    public boolean isReadOnly() {
        return definition.options().volatility() != Volatility.VOLATILE;
    }

    public boolean returnsVoid() {
        return resultType.is(SqlType.VOID);
    }

    public boolean returnsRow() {
        return resultType.is(SqlType.RECORD);
    }
}
