package io.capstan.sql.table;

import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.Signature;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.syntax.RoutineDdl;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the routines of a catalog for calls. Temporary ones are found only by `pg_temp.name`.
public record CatalogRoutines(SqlCatalog catalog, List<String> searchPath) {
    /// The routines of this name in `schema`, or in each schema of the search path that has any.
    public List<List<UserRoutine>> named(@Nullable String schema, String name) {
        if (catalog.objects().isEmpty()) return List.of();
        Stream<String> schemas =
                schema != null
                        ? Stream.of(schema)
                        : searchPath.stream()
                                .filter(each -> !SchemaDefinition.namesTemporary(each))
                                .distinct();
        return schemas.flatMap(each -> catalog.schema(each).stream())
                .map(each ->
                        catalog.named(RoutineDefinition.class, each.oid(), name).stream()
                                .map(this::callable)
                                .toList())
                .filter(found -> !found.isEmpty())
                .toList();
    }

    public UserRoutine callable(RoutineDefinition routine) {
        List<RoutineDefinition.Parameter> passed =
                routine.parameters().stream().filter(routine::isPassed).toList();
        List<Signature.Part> parameters =
                passed.stream().map(each -> new Signature.Part(each.name(), each.type())).toList();
        var identity =
                new UserRoutine.Identity(
                        routine.oid(),
                        sqlName(catalog, routine),
                        !passed.isEmpty() && passed.getLast().mode() == RoutineDdl.Mode.VARIADIC);
        var definition =
                new FunctionDefinition(
                        new Signature(
                                routine.name(),
                                parameters,
                                parameters.size(),
                                false,
                                results(routine)),
                        routine.options().volatility(),
                        routine.options().isStrict(),
                        routine.returnsSet()
                                ? new UserRoutine.SetBody(identity)
                                : new UserRoutine.ScalarBody(identity));
        return new UserRoutine(
                identity,
                definition,
                passed.stream()
                        .map(RoutineDefinition.Parameter::defaultSql)
                        .flatMap(Stream::ofNullable)
                        .toList(),
                routine.isProcedure(),
                IntStream.range(0, passed.size())
                        .filter(i -> passed.get(i).mode().isOutput())
                        .boxed()
                        .toList());
    }

    /// The name with its schema, as SQL.
    public static String sqlName(SqlCatalog catalog, SchemaObject routine) {
        String schema = catalog.schema(routine.schemaOid()).name();
        return (SchemaDefinition.namesTemporary(schema)
                        ? SchemaDefinition.TEMPORARY_ALIAS
                        : Identifiers.quote(schema))
                + "."
                + Identifiers.quote(routine.name());
    }

    private static List<Signature.Part> results(RoutineDefinition routine) {
        List<Signature.Part> columns = new ArrayList<>();
        for (RoutineDefinition.Parameter output : routine.outputs()) {
            boolean needsName = output.name().isEmpty() && routine.returnsOutputRow();
            columns.add(
                    new Signature.Part(
                            needsName ? "column" + (columns.size() + 1) : output.name(),
                            output.type()));
        }
        return columns.isEmpty() ? List.of(new Signature.Part("", routine.result())) : columns;
    }
}
