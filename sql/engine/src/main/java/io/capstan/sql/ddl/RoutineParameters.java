package io.capstan.sql.ddl;

import io.capstan.sql.binder.RoutineTypes;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.schema.RoutineDefinition.Parameter;
import io.capstan.sql.syntax.RoutineDdl;
import io.capstan.sql.syntax.RoutineDdl.Mode;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.SourceExpr;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Resolves and checks the parameters and the result of a new routine.
final class RoutineParameters {
    /// A routine with more input parameters fails with 54023.
    private static final int MAX_INPUTS = 100;

    private final SchemaEdit edit;
    private final boolean isProcedure;
    private final StatementBinder binder;
    private final List<Parameter> parameters = new ArrayList<>();

    RoutineParameters(SchemaEdit edit, SchemaObjectKind kind, List<RoutineDdl.Parameter> list) {
        this.edit = edit;
        isProcedure = kind == SchemaObjectKind.PROCEDURE;
        binder = StatementBinder.forDefinitions(edit.context().names());
        for (RoutineDdl.Parameter written : list) parameters.add(resolve(written));
        edit.access().requireReachable(binder.namedRoutines());
        if (parameters.stream().filter(each -> each.mode().isInput()).count() > MAX_INPUTS)
            throw SqlErrors.of(
                    SqlState.TOO_MANY_ARGUMENTS,
                    "functions cannot have more than %s arguments",
                    MAX_INPUTS);
    }

    List<Parameter> all() {
        return List.copyOf(parameters);
    }

    /// The objects that the defaults use.
    List<Integer> usedObjects() {
        return binder.usedObjects();
    }

    private Parameter resolve(RoutineDdl.Parameter written) {
        DeclaredType type = type(written.type(), "type %s does not exist");
        Mode mode = written.mode();

        if (parameters.stream().anyMatch(each -> each.mode() == Mode.VARIADIC)
                && (mode.isInput() || isProcedure))
            throw invalid(
                    mode.isInput()
                            ? "VARIADIC parameter must be the last input parameter"
                            : "VARIADIC parameter must be the last parameter");
        if (mode == Mode.VARIADIC && !type.isArray() && type != DeclaredType.Polymorphic.ANY)
            throw invalid("VARIADIC parameter must be an array");
        if (mode == Mode.TABLE
                && parameters.stream()
                        .anyMatch(each -> each.mode() == Mode.OUT || each.mode() == Mode.INOUT))
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "OUT and INOUT arguments aren't allowed in TABLE functions");
        for (Parameter earlier : parameters) {
            boolean sameDirection =
                    (mode.isInput() && earlier.mode().isInput())
                            || (mode.isOutput() && earlier.mode().isOutput());
            if (sameDirection && !earlier.name().isEmpty() && earlier.name().equals(written.name()))
                throw invalid("parameter name \"" + written.name() + "\" used more than once");
        }
        SourceExpr defaultValue = written.defaultValue();
        if (defaultValue != null) {
            if (!mode.isInput()) throw invalid("only input parameters can have default values");
            return new Parameter(
                    written.name(),
                    mode,
                    type,
                    binder.parameterDefault(defaultValue.expr(), type).sql());
        }
        if (parameters.stream().anyMatch(each -> each.defaultSql() != null)
                && (mode.isInput() || isProcedure))
            throw invalid(
                    mode.isInput()
                            ? "input parameters after one with a default value must also have defaults"
                            : "procedure OUT parameters cannot appear after one with a default value");
        return new Parameter(written.name(), mode, type, null);
    }

    private DeclaredType type(RoutineDdl.TypeReference reference, String ifUndefined) {
        try {
            return RoutineTypes.resolve(reference, edit.context().names(), edit::notice);
        } catch (SqlException error) {
            if (error.state() != SqlState.UNDEFINED_OBJECT
                    || !(reference instanceof RoutineDdl.NamedType(TypeName type))) throw error;
            throw new SqlException(
                    error.state(),
                    ifUndefined.replace("%s", type.name() + (type.array() ? "[]" : "")));
        }
    }

    DeclaredType result(RoutineDdl.@Nullable TypeReference written) {
        List<Parameter> outputs =
                parameters.stream().filter(each -> each.mode().isOutput()).toList();

        DeclaredType implied =
                outputs.size() == 1 && !isProcedure
                        ? outputs.getFirst().type()
                        : new DeclaredType.Concrete(
                                outputs.isEmpty() ? SqlType.VOID : SqlType.RECORD);

        if (written == null && outputs.isEmpty() && !isProcedure)
            throw invalid("function result type must be specified");
        DeclaredType result =
                written == null ? implied : type(written, "type \"%s\" does not exist");
        if (!outputs.isEmpty() && result.asType().oid() != implied.asType().oid())
            throw invalid(
                    "function result type must be "
                            + implied.asType().displayName()
                            + " because of OUT parameters");
        List<DeclaredType> inputs =
                parameters.stream()
                        .filter(each -> each.mode().isInput())
                        .map(Parameter::type)
                        .toList();
        Stream.concat(Stream.of(result), outputs.stream().map(Parameter::type))
                .forEach(type ->
                        requireDetermined(type, inputs, "cannot determine result data type"));
        return result;
    }

    static void requireDetermined(
            DeclaredType result, List<DeclaredType> inputTypes, String message) {
        if (!(result instanceof DeclaredType.Polymorphic wanted)
                || wanted == DeclaredType.Polymorphic.ANY) return;
        if (inputTypes.stream()
                .anyMatch(type ->
                        type instanceof DeclaredType.Polymorphic given
                                && given.allowsCasts() == wanted.allowsCasts())) return;
        String inputs =
                wanted.allowsCasts()
                        ? "anycompatible, anycompatiblearray, anycompatiblenonarray, anycompatiblerange, or anycompatiblemultirange"
                        : "anyelement, anyarray, anynonarray, anyenum, anyrange, or anymultirange";
        throw invalid(message)
                .withDetail(
                        "A result of type "
                                + result.asType().displayName()
                                + " requires at least one input of type "
                                + inputs
                                + ".");
    }

    static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_FUNCTION_DEFINITION, message);
    }

    static boolean isPseudoType(DeclaredType type) {
        return type == DeclaredType.Polymorphic.ANY
                || (type instanceof DeclaredType.Concrete(SqlType concrete)
                        && !concrete.isStorable());
    }
}
