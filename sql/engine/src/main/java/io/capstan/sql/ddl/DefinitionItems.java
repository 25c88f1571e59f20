package io.capstan.sql.ddl;

import io.capstan.sql.binder.RoutineTypes;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.RoutineMatch;
import io.capstan.sql.function.Signature;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.schema.FunctionReference;
import io.capstan.sql.syntax.AggregateDdl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.type.SqlType;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The `name = value` items of CREATE AGGREGATE or CREATE OPERATOR.
final class DefinitionItems {
    /// The function that an item names, and the type of its result for the given arguments.
    record Found(FunctionReference reference, FunctionDefinition definition, DeclaredType result) {}

    private final CatalogNamespace names;
    private final Map<String, AggregateDdl.Item> items = new LinkedHashMap<>();

    /// `known` maps every accepted name to its usual spelling. Any other gets a warning.
    DefinitionItems(
            SchemaEdit edit,
            String noun,
            List<AggregateDdl.Item> written,
            Function<String, Optional<String>> known) {
        names = edit.context().names();
        for (AggregateDdl.Item item : written) {
            known.apply(item.name())
                    .ifPresentOrElse(
                            name -> items.put(name, item),
                            () ->
                                    edit.notice(
                                            Notice.warning(
                                                    SqlState.SYNTAX_ERROR,
                                                    noun
                                                            + " attribute \""
                                                            + item.name()
                                                            + "\" not recognized")));
        }
    }

    boolean has(String name) {
        return items.containsKey(name);
    }

    /// A flag is `true`.
    Optional<String> text(String name) {
        return Optional.ofNullable(items.get(name))
                .map(item ->
                        item.named() != null
                                ? item.named().name().name()
                                : Objects.requireNonNullElse(item.text(), "true"));
    }

    private TypeName named(String name) {
        AggregateDdl.Item item = Objects.requireNonNull(items.get(name));
        if (item.named() != null) return item.named();
        if (item.text() == null)
            throw SqlErrors.of(SqlState.SYNTAX_ERROR, "%s requires a parameter", name);
        return new TypeName(
                QualifiedName.of(item.text(), SqlException.NO_POSITION), List.of(), false, null);
    }

    DeclaredType type(String name) {
        try {
            return RoutineTypes.resolve(named(name), names);
        } catch (SqlException error) {
            throw error.withoutPosition();
        }
    }

    /// Polymorphic arguments are tried as `integer`, and no argument may need a conversion.
    Found function(String item, List<DeclaredType> arguments) {
        QualifiedName name = named(item).name();
        List<SqlType> types = arguments.stream().map(DeclaredType::example).toList();
        List<FunctionDefinition> builtIn =
                name.schema() == null
                                || name.schema().equals(CatalogNamespace.SYSTEM_SCHEMA)
                                || !names.functions()
                                        .extensionsOffering(name.schema(), name.name())
                                        .isEmpty()
                        ? names.functions().overloads(name.name())
                        : List.of();
        String call =
                arguments.stream()
                        .map(type -> type.asType().displayName())
                        .collect(Collectors.joining(", ", name + "(", ")"));
        Supplier<SqlException> missing =
                () -> SqlErrors.of(SqlState.UNDEFINED_FUNCTION, "function %s does not exist", call);
        UserRoutine routine =
                RoutineMatch.best(
                                builtIn,
                                names.routines(name.schema(), name.name()),
                                new RoutineMatch.Shape(Collections.nCopies(types.size(), ""), true),
                                types,
                                false,
                                missing)
                        .map(RoutineMatch::routine)
                        .orElse(null);
        if (routine == null ? builtIn.isEmpty() : routine.isProcedure()) throw missing.get();
        ResolvedCall found =
                (routine == null
                                ? names.functions().find(name.name(), types)
                                : routine.definition().resolve(types))
                        .orElseThrow(missing);
        if (found.kind() == FunctionKind.SET_RETURNING)
            throw SqlErrors.of(SqlState.DATATYPE_MISMATCH, "function %s returns a set", call);
        if (found.kind() != FunctionKind.SCALAR) throw missing.get();
        Signature signature = found.definition().signature();
        for (int i = 0; i < types.size(); i++) {
            if (arguments.get(i) instanceof DeclaredType.Polymorphic
                    && signature.parameter(i) instanceof DeclaredType.Concrete) throw missing.get();
            if (!types.get(i).is(found.argumentTypes().get(i))
                    && !(types.get(i).is(SqlType.VARCHAR)
                            && found.argumentTypes().get(i).is(SqlType.TEXT)))
                throw SqlErrors.of(
                        SqlState.DATATYPE_MISMATCH,
                        "function %s(%s) requires run-time type coercion",
                        name,
                        ObjectLookup.typeList(found.argumentTypes()));
        }
        DeclaredType declared = signature.results().getFirst().type();
        boolean staysOpen =
                declared instanceof DeclaredType.Polymorphic
                        && arguments.stream().anyMatch(DeclaredType.Polymorphic.class::isInstance);
        return new Found(
                routine == null
                        ? new FunctionReference(0, name.name())
                        : new FunctionReference(routine.identity().oid(), ""),
                found.definition(),
                staysOpen ? declared : new DeclaredType.Concrete(found.resultType()));
    }
}
