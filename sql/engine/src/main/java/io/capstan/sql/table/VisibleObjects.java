package io.capstan.sql.table;

import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.compat.LaterBuiltIns;
import io.capstan.sql.relation.Bindings;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.CollationDefinition;
import io.capstan.sql.schema.OperatorDefinition;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SchemaPath;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.schema.compat.EarlierTemporaryObjects;
import io.capstan.sql.type.BuiltInCollation;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The user's routines, operators and collations that the names of one text can mean.
///
/// @param byFullName those that a name with a schema finds
/// @param byBareName those that a name without one finds, if they are in the search path
/// @param isPrinted see [Bindings#isPrinted]
/// @param ignoresDomains see [Bindings#ignoresDomains]
/// @param boundOids see [Bindings#objects]
record VisibleObjects(
        List<String> searchPath,
        Predicate<SchemaObject> byFullName,
        Predicate<SchemaObject> byBareName,
        boolean isPrinted,
        boolean ignoresDomains,
        List<Integer> boundOids) {
    private VisibleObjects(
            List<String> searchPath,
            Predicate<SchemaObject> byFullName,
            Predicate<SchemaObject> byBareName) {
        this(searchPath, byFullName, byBareName, false, true, List.of());
    }

    static VisibleObjects all(List<String> searchPath) {
        return new VisibleObjects(searchPath, _ -> true, _ -> true, false, false, List.of());
    }

    /// Printed text names the user's objects in full wherever the syntax has room for that, which
    /// IN, NULLIF and others lack for their operators.
    ///
    /// @param otherPath the search path for text without recorded bindings
    static VisibleObjects of(Bindings bindings, List<String> otherPath, CatalogRoutines routines) {
        Predicate<SchemaObject> hidesNothing = object -> !competesWith(routines.builtIns(), object);
        if (!bindings.areRecorded()) return new VisibleObjects(otherPath, _ -> true, hidesNothing);
        Predicate<SchemaObject> isBound = object -> bindings.objects().contains(object.oid());
        return new VisibleObjects(
                SchemaPath.names(routines.catalog(), bindings.searchPath()),
                isBound,
                bindings.isPrinted()
                        ? isBound.and(hidesNothing.or(OperatorDefinition.class::isInstance))
                        : isBound,
                bindings.isPrinted(),
                bindings.ignoresDomains(),
                bindings.objects());
    }

    /// What a view without [ViewBindings] may have meant, the narrowest first. Most such views name
    /// the user's objects in full. Oids tell which objects are older, but a replaced view has kept
    /// its oid.
    static Stream<VisibleObjects> guessesFor(
            ViewDefinition view, SqlCatalog catalog, FunctionCatalog builtIns) {

        List<String> everywhere =
                Stream.concat(
                                Stream.of(
                                        catalog.schema(view.schemaOid()), SchemaDefinition.PUBLIC),
                                catalog.schemas().stream())
                        .map(SchemaDefinition::name)
                        .distinct()
                        .toList();
        // A later built-in function would fit the view as well as the routine that it has called.
        List<RoutineDefinition> substitutes =
                catalog.objects(RoutineDefinition.class).stream()
                        .filter(routine ->
                                LaterBuiltIns.hasAllFunctions(routine.name())
                                        && mayName(view, routine))
                        .toList();
        var usual =
                new VisibleObjects(
                        substitutes.isEmpty()
                                ? List.of(SchemaDefinition.PUBLIC.name())
                                : everywhere,
                        _ -> true,
                        object ->
                                substitutes.contains(object)
                                        || (object.oid() < view.oid()
                                                && catalog.schema(object.schemaOid())
                                                        .name()
                                                        .equals(SchemaDefinition.PUBLIC.name())
                                                && competesWith(builtIns, object)));
        Stream<VisibleObjects> wider =
                catalog.objects().stream()
                        .filter(object -> object.schemaOid() != 0 && mayName(view, object))
                        .map(object -> Math.max(object.oid(), view.oid()))
                        .distinct()
                        .sorted()
                        .flatMap(newest ->
                                Stream.of(
                                        new VisibleObjects(
                                                everywhere,
                                                _ -> true,
                                                object ->
                                                        object.oid() <= newest
                                                                && !competesWith(builtIns, object)),
                                        new VisibleObjects(
                                                everywhere,
                                                _ -> true,
                                                object -> object.oid() <= newest)));
        return Stream.concat(Stream.of(usual), wider);
    }

    private static boolean mayName(ViewDefinition view, SchemaObject object) {
        return object instanceof OperatorDefinition
                || view.sql()
                        .toLowerCase(Locale.ROOT)
                        .contains(object.name().toLowerCase(Locale.ROOT));
    }

    private static boolean competesWith(FunctionCatalog builtIns, SchemaObject object) {
        return switch (object) {
            case OperatorDefinition operator ->
                    builtIns.find(
                                    operator.name(),
                                    operator.operands().stream()
                                            .map(DeclaredType::example)
                                            .toList())
                            .isPresent();
            case CollationDefinition _ ->
                    BuiltInCollation.find(each -> each.name().equals(object.name())).isPresent();
            default ->
                    builtIns.overloads(object.name()).stream()
                            .anyMatch(each ->
                                    each.extension() == null
                                            && !LaterBuiltIns.hasFunction(each.signature()));
        };
    }

    Relation usable(Relation found) {
        requireUsable(found.oid());
        return found;
    }

    SqlType usable(SqlType found) {
        requireUsable(SchemaObject.Dependency.on(found).oid());
        return found;
    }

    /// This session's temporary object must not take the place of a lost one with its name.
    private void requireUsable(int oid) {
        if (SchemaDefinition.isTemporary(oid)
                && boundOids.stream().anyMatch(EarlierTemporaryObjects::include))
            throw EarlierTemporaryObjects.gone();
    }

    Predicate<SchemaObject> in(@Nullable String schema) {
        return schema == null ? byBareName : byFullName;
    }

    List<String> schemas(@Nullable String schema) {
        return schema == null ? searchPath : List.of(schema);
    }

    VisibleObjects beforeBuiltIns() {
        int end = Math.max(0, searchPath.indexOf(CatalogNamespace.SYSTEM_SCHEMA));
        return new VisibleObjects(searchPath.subList(0, end), byFullName, byBareName);
    }
}
