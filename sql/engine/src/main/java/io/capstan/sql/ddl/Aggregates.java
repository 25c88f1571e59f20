package io.capstan.sql.ddl;

import static io.capstan.sql.ddl.RoutineParameters.invalid;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.schema.Aggregation;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.RoutineOptions;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.syntax.AggregateDdl;
import io.capstan.sql.syntax.RoutineDdl;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// CREATE AGGREGATE.
final class Aggregates {
    private static final List<String> TEXTS =
            List.of(
                    "initcond",
                    "minitcond",
                    "finalfunc_extra",
                    "mfinalfunc_extra",
                    "finalfunc_modify",
                    "mfinalfunc_modify",
                    "sspace",
                    "msspace",
                    "sortop");
    private static final List<String> OTHERS =
            List.of(
                    "basetype",
                    "sfunc",
                    "stype",
                    "finalfunc",
                    "combinefunc",
                    "msfunc",
                    "minvfunc",
                    "mstype",
                    "mfinalfunc",
                    "parallel",
                    "serialfunc",
                    "deserialfunc",
                    "hypothetical");

    private final SchemaEdit edit;
    private final AggregateDdl.CreateAggregate create;
    private final DefinitionItems items;
    private final Aggregation aggregation =
            new Aggregation(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

    Aggregates(SchemaEdit edit, AggregateDdl.CreateAggregate create) {
        this.edit = edit;
        this.create = create;
        items =
                new DefinitionItems(
                        edit,
                        "aggregate",
                        create.items(),
                        name ->
                                Optional.of(name.replaceFirst("1$", ""))
                                        .filter(usual ->
                                                TEXTS.contains(usual) || OTHERS.contains(usual)));
    }

    void create() {
        int schemaOid = edit.schemaFor(create.name());
        for (String required : List.of("stype", "sfunc"))
            if (!items.has(required)) throw invalid("aggregate " + required + " must be specified");
        if (items.has("hypothetical"))
            throw invalid("only ordered-set aggregates can be hypothetical");
        if (items.has("serialfunc") || items.has("deserialfunc"))
            throw SqlException.unsupported("an aggregate with a state of the type internal");
        for (String moving : List.of("msfunc", "minvfunc", "mfinalfunc", "msspace", "minitcond")) {
            if (items.has(moving) && !items.has("mstype"))
                throw invalid("aggregate " + moving + " must not be specified without mstype");
            if (!items.has(moving)
                    && items.has("mstype")
                    && List.of("msfunc", "minvfunc").contains(moving))
                throw invalid(
                        "aggregate " + moving + " must be specified when mstype is specified");
        }
        for (String size : List.of("sspace", "msspace"))
            if (!items.text(size).orElse("0").matches("\\d{1,9}"))
                throw SqlErrors.of(SqlState.SYNTAX_ERROR, "%s requires an integer value", size);
        TEXTS.forEach(
                name -> items.text(name).ifPresent(text -> aggregation.texts().put(name, text)));
        List<RoutineDefinition.Parameter> parameters = parameters();
        List<DeclaredType> inputs =
                parameters.stream().map(RoutineDefinition.Parameter::type).toList();
        DeclaredType result = implementation("", inputs);
        if (items.has("mstype")) requireMovingResult(implementation("m", inputs), result);
        if (items.has("combinefunc"))
            returningState(
                    "combinefunc",
                    "combine",
                    List.of(aggregation.stateType(), aggregation.stateType()));
        RoutineOptions options =
                new RoutineClauses(
                                List.of(
                                        new RoutineDdl.Simple(
                                                RoutineDdl.Property.PARALLEL,
                                                items.text("parallel").orElse("unsafe"),
                                                0)),
                                false)
                        .applyTo(
                                new RoutineOptions(
                                        Volatility.IMMUTABLE,
                                        false,
                                        false,
                                        false,
                                        "unsafe",
                                        1,
                                        0,
                                        List.of()),
                                false,
                                edit.context().functions().routines());
        List<SchemaObject.Dependency> uses =
                Stream.concat(
                                aggregation.functions().values().stream()
                                        .filter(each -> each.oid() != 0)
                                        .map(each -> SchemaObject.Dependency.on(each.oid())),
                                aggregation.types().values().stream()
                                        .map(type -> SchemaObject.Dependency.on(type.asType())))
                        .distinct()
                        .toList();
        var _ =
                new Routines(edit)
                        .store(
                                new RoutineDefinition(
                                        0,
                                        schemaOid,
                                        create.name().name(),
                                        SchemaObjectKind.AGGREGATE,
                                        parameters,
                                        result,
                                        false,
                                        new RoutineDefinition.Body(
                                                RoutineDefinition.Language.INTERNAL,
                                                "aggregate_dummy",
                                                aggregation),
                                        options,
                                        uses),
                                create.orReplace());
    }

    private List<RoutineDefinition.Parameter> parameters() {
        List<RoutineDdl.Parameter> written = create.parameters();
        if (written == null) {
            if (items.text("basetype")
                    .orElseThrow(() -> invalid("aggregate input type must be specified"))
                    .equalsIgnoreCase("any")) return List.of();
            return List.of(
                    new RoutineDefinition.Parameter(
                            "", RoutineDdl.Mode.IN, items.type("basetype"), null));
        }
        if (items.has("basetype"))
            throw invalid("basetype is redundant with aggregate input type specification");
        if (written.stream().anyMatch(each -> each.mode().isOutput()))
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED, "aggregates cannot have output arguments");
        return new RoutineParameters(edit, SchemaObjectKind.AGGREGATE, written).all();
    }

    /// Checks the plain functions, or with the prefix `m` those for moving frames. Returns the
    /// result's type.
    private DeclaredType implementation(String prefix, List<DeclaredType> inputs) {
        DeclaredType state = items.type(prefix + "stype");
        if (RoutineParameters.isPseudoType(state))
            throw invalid(
                    "aggregate transition data type cannot be " + state.asType().displayName());
        RoutineParameters.requireDetermined(state, inputs, "cannot determine transition data type");
        aggregation.types().put(prefix + "stype", state);
        Optional<String> initial = items.text(prefix + "initcond");
        if (state instanceof DeclaredType.Concrete(SqlType type) && initial.isPresent()) {
            var _ = TextFormat.parse(type, initial.get(), edit.context().functions());
        }
        List<DeclaredType> all = Stream.concat(Stream.of(state), inputs.stream()).toList();
        boolean isStrict = returningState(prefix + "sfunc", "transition", all).isStrict();
        if (isStrict
                && initial.isEmpty()
                && (inputs.isEmpty() || inputs.getFirst().example().oid() != state.example().oid()))
            throw invalid(
                    "must not omit initial value when transition function is strict and transition type is not compatible with input type");
        if (!prefix.isEmpty()
                && returningState("minvfunc", "inverse transition", all).isStrict() != isStrict)
            throw invalid(
                    "strictness of aggregate's forward and inverse transition functions must match");
        if (!items.has(prefix + "finalfunc")) return state;
        boolean takesArguments = aggregation.isOn(prefix + "finalfunc_extra");
        DefinitionItems.Found finish =
                function(prefix + "finalfunc", takesArguments ? all : List.of(state));
        if (takesArguments && finish.definition().isStrict())
            throw invalid("final function with extra arguments must not be declared STRICT");
        RoutineParameters.requireDetermined(
                finish.result(), inputs, "cannot determine result data type");
        return finish.result();
    }

    private FunctionDefinition returningState(
            String item, String role, List<DeclaredType> arguments) {
        DefinitionItems.Found found = function(item, arguments);
        if (found.result().example().oid() != arguments.getFirst().example().oid())
            throw SqlErrors.of(
                    SqlState.DATATYPE_MISMATCH,
                    "return type of %s function %s is not %s",
                    role,
                    items.text(item).orElseThrow(),
                    arguments.getFirst().asType().displayName());
        return found.definition();
    }

    private DefinitionItems.Found function(String item, List<DeclaredType> arguments) {
        DefinitionItems.Found found = items.function(item, arguments);
        aggregation.functions().put(item, found.reference());
        return found;
    }

    private static void requireMovingResult(DeclaredType moving, DeclaredType plain) {
        if (moving.asType().oid() != plain.asType().oid())
            throw invalid(
                    "moving-aggregate implementation returns type "
                            + moving.asType().displayName()
                            + ", but plain implementation returns type "
                            + plain.asType().displayName());
    }
}
