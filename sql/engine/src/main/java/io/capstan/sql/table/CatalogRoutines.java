package io.capstan.sql.table;

import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.Signature;
import io.capstan.sql.function.UserAggregate;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.Aggregation;
import io.capstan.sql.schema.FunctionReference;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sql.syntax.RoutineDdl;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the routines of a catalog for calls. Temporary ones are found only by `pg_temp.name`.
public record CatalogRoutines(SqlCatalog catalog, FunctionCatalog builtIns, boolean areOfPresent) {
    public CatalogRoutines(SqlCatalog catalog, FunctionCatalog builtIns) {
        this(catalog, builtIns, false);
    }

    /// The routines of this name in `schema`, or in each schema of the search path that has any.
    List<List<UserRoutine>> named(@Nullable String schema, String name, VisibleObjects visible) {
        if (!catalog.hasObjects()) return List.of();
        Stream<String> schemas =
                schema != null
                        ? Stream.of(schema)
                        : visible.searchPath().stream()
                                .filter(each -> !SchemaDefinition.namesTemporary(each))
                                .distinct();
        return schemas.flatMap(each -> catalog.schema(each).stream())
                .map(each ->
                        catalog.named(RoutineDefinition.class, each.oid(), name).stream()
                                .filter(visible.in(schema))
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
                        !passed.isEmpty() && passed.getLast().mode() == RoutineDdl.Mode.VARIADIC,
                        areOfPresent);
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
                        body(routine, identity));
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
                        .toList(),
                EarlierRules.hidesBuiltIn(catalog, routine.oid()));
    }

    private FunctionBody body(RoutineDefinition routine, UserRoutine.Identity identity) {
        Aggregation aggregation = routine.body().aggregation();
        if (aggregation == null)
            return routine.returnsSet()
                    ? new UserRoutine.SetBody(identity)
                    : new UserRoutine.ScalarBody(identity);
        List<DeclaredType> inputs =
                routine.parameters().stream().map(RoutineDefinition.Parameter::type).toList();
        List<DeclaredType> all =
                Stream.concat(Stream.of(aggregation.stateType()), inputs.stream()).toList();
        FunctionDefinition transition =
                function(Objects.requireNonNull(aggregation.functions().get("sfunc")), all);
        FunctionReference finish = aggregation.functions().get("finalfunc");
        boolean takesArguments = aggregation.isOn("finalfunc_extra");
        return new UserAggregate(
                identity,
                new UserAggregate.Parts(
                        transition.with(
                                Signature.of(routine.name(), inputs, aggregation.stateType())),
                        transition,
                        finish == null
                                ? null
                                : function(finish, takesArguments ? all : all.subList(0, 1)),
                        takesArguments,
                        aggregation.texts().get("initcond")));
    }

    /// The function behind an aggregate or an operator, which passes it these arguments.
    FunctionDefinition function(FunctionReference reference, List<DeclaredType> arguments) {
        if (reference.oid() != 0)
            return callable(catalog.object(RoutineDefinition.class, reference.oid()).orElseThrow())
                    .definition();
        return builtIns.function(
                        reference.builtInName(),
                        arguments.stream().map(DeclaredType::example).toList())
                .definition();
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
