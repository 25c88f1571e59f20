package io.capstan.sql.ddl;

import io.capstan.sql.binder.RoutineTypes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.syntax.ObjectName;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeNames;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the [SchemaObject] that a statement names, with PostgreSQL's errors and notices.
record ObjectLookup(SchemaEdit edit) {
    SchemaObject require(ObjectName name) {
        return find(name, false).orElseThrow();
    }

    /// Empty, after a notice, only with `ifExists`.
    Optional<SchemaObject> find(ObjectName name, boolean ifExists) {
        edit.context().names().requireThisDatabase(name.name());
        QualifiedName relation = name.relation();
        Optional<SqlException> noSchema =
                edit.inMissingSchema(relation == null ? name.name() : relation);
        if (noSchema.isPresent()) return missing(ifExists, noSchema.get());
        if (relation != null) return onRelation(name, relation, ifExists);
        if (name.kind().naming() == SchemaObjectKind.Naming.WITH_ARGUMENTS)
            return routine(name, ifExists);
        SchemaObject found = candidates(name).stream().findFirst().orElse(null);
        if (found == null) {
            refuseOtherTypes(name);
            String noun = name.kind() == SchemaObjectKind.DOMAIN ? "type" : name.kind().noun();
            String encoding =
                    name.kind() == SchemaObjectKind.COLLATION && !ifExists
                            ? " for encoding \"UTF8\""
                            : "";
            return missing(
                    ifExists,
                    SqlErrors.of(
                            SqlState.UNDEFINED_OBJECT,
                            "%s \"%s\"%s does not exist",
                            noun,
                            name.name(),
                            encoding));
        }
        if (name.kind() == SchemaObjectKind.DOMAIN && found.kind() != SchemaObjectKind.DOMAIN)
            throw notADomain(name);
        return Optional.of(found);
    }

    /// The object that already has the name, and the arguments, that `object` wants.
    Optional<SchemaObject> withNameOf(SchemaObject object) {
        return edit.catalog().named(SchemaObject.class, object.schemaOid(), object.name()).stream()
                .filter(other ->
                        other.kind().systemTableOid() == object.kind().systemTableOid()
                                && other.parentOid() == object.parentOid()
                                && oids(other.identityArguments())
                                        .equals(oids(object.identityArguments())))
                .findFirst();
    }

    /// In the order of the search path.
    private List<SchemaObject> candidates(ObjectName name) {
        SqlCatalog catalog = edit.catalog();
        String qualifier = name.name().schema();
        List<String> path =
                qualifier != null
                        ? List.of(qualifier)
                        : name.kind().systemTableOid() == SchemaObjectKind.TYPE.systemTableOid()
                                ? edit.context().names().relationSearchPath()
                                : edit.context().names().existingSearchPath();
        Stream<SchemaObject> named =
                name.kind().naming() == SchemaObjectKind.Naming.IN_DATABASE
                        ? catalog.objects().stream()
                                .filter(object -> object.name().equals(name.name().name()))
                        : path.stream()
                                .flatMap(schema -> catalog.schema(schema).stream())
                                .flatMap(schema ->
                                        catalog
                                                .named(
                                                        SchemaObject.class,
                                                        schema.oid(),
                                                        name.name().name())
                                                .stream());
        return named.filter(
                        object -> object.kind().systemTableOid() == name.kind().systemTableOid())
                .toList();
    }

    /// Built-in types and the row types of relations exist, but have no entry.
    private void refuseOtherTypes(ObjectName name) {
        if (name.kind().systemTableOid() != SchemaObjectKind.TYPE.systemTableOid()) return;
        Optional<SqlType> builtIn = TypeNames.find(name.name().name());
        Optional<RelationDefinition> relation =
                builtIn.isPresent() ? Optional.empty() : edit.find(name.name());
        if (builtIn.isEmpty() && relation.isEmpty()) return;
        if (name.kind() == SchemaObjectKind.DOMAIN) throw notADomain(name);
        if (relation.isPresent())
            throw CascadingDrop.required(
                    "type " + name.name(), CascadingDrop.describe(relation.get()));
        throw SqlErrors.of(
                SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                "cannot drop type %s because it is required by the database system",
                builtIn.orElseThrow().displayName());
    }

    private static SqlException notADomain(ObjectName name) {
        return SqlErrors.of(SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a domain", name.name());
    }

    private Optional<SchemaObject> onRelation(
            ObjectName name, QualifiedName relation, boolean ifExists) {
        RelationDefinition parent = edit.relation(relation, ifExists).orElse(null);
        if (parent == null) return Optional.empty();
        return edit.catalog().childrenOf(SchemaObject.class, parent.oid()).stream()
                .filter(child ->
                        child.kind() == name.kind() && child.name().equals(name.name().name()))
                .findFirst()
                .or(() ->
                        missing(
                                ifExists,
                                SqlErrors.of(
                                        SqlState.UNDEFINED_OBJECT,
                                        "%s \"%s\" for %s \"%s\" does not exist",
                                        name.kind().noun(),
                                        name.name(),
                                        ifExists ? "relation" : "table",
                                        ifExists ? relation : parent.name())));
    }

    private Optional<SchemaObject> routine(ObjectName name, boolean ifExists) {
        List<TypeName> written = name.arguments();
        if (written == null) return onlyRoutine(name, ifExists);
        List<SqlType> types;
        try {
            types =
                    written.stream()
                            .map(type ->
                                    RoutineTypes.resolve(type, edit.context().names()).asType())
                            .toList();
        } catch (SqlException unknownType) {
            return missing(ifExists, unknownType.withoutPosition());
        }
        String call = name.name() + "(" + typeList(types) + ")";
        SchemaObject found =
                candidates(name).stream()
                        .filter(routine -> oids(routine.identityArguments()).equals(oids(types)))
                        .findFirst()
                        .orElse(null);
        if (found == null) {
            String asWritten =
                    written.stream()
                            .map(type -> type.name() + (type.array() ? "[]" : ""))
                            .collect(Collectors.joining(",", name.name() + "(", ")"));
            return missing(ifExists, undefinedRoutine(name, ifExists ? asWritten : call));
        }
        if (fits(name.kind(), found)) return Optional.of(found);
        if (name.kind() == SchemaObjectKind.FUNCTION && found.kind() == SchemaObjectKind.AGGREGATE)
            throw SqlErrors.of(
                    SqlState.WRONG_OBJECT_TYPE, "\"%s\" is an aggregate function", found.name());
        throw name.kind() == SchemaObjectKind.AGGREGATE
                ? SqlErrors.of(SqlState.WRONG_OBJECT_TYPE, "function %s is not an aggregate", call)
                : SqlErrors.of(
                        SqlState.WRONG_OBJECT_TYPE, "%s is not a %s", call, name.kind().noun());
    }

    private Optional<SchemaObject> onlyRoutine(ObjectName name, boolean ifExists) {
        List<SchemaObject> found =
                candidates(name).stream().filter(routine -> fits(name.kind(), routine)).toList();
        if (found.isEmpty())
            return missing(
                    ifExists,
                    ifExists
                            ? undefinedRoutine(name, name.name() + "()")
                            : SqlErrors.of(
                                    SqlState.UNDEFINED_FUNCTION,
                                    "could not find a %s named \"%s\"",
                                    routineNoun(name),
                                    name.name()));
        if (found.stream().map(routine -> oids(routine.identityArguments())).distinct().count() > 1)
            throw SqlErrors.of(
                            SqlState.AMBIGUOUS_FUNCTION,
                            "%s name \"%s\" is not unique",
                            name.kind().noun(),
                            name.name())
                    .withHint(
                            "Specify the argument list to select the "
                                    + name.kind().noun()
                                    + " unambiguously.");
        return Optional.of(found.getFirst());
    }

    private static SqlException undefinedRoutine(ObjectName name, String call) {
        if (name.kind() == SchemaObjectKind.OPERATOR)
            return SqlErrors.of(
                    SqlState.UNDEFINED_FUNCTION,
                    "operator does not exist: %s",
                    call.replaceFirst("(.*)\\((?:(.*), ?)?(.*)\\)", "$2 $1 $3").strip());
        return SqlErrors.of(
                SqlState.UNDEFINED_FUNCTION, "%s %s does not exist", routineNoun(name), call);
    }

    private static String routineNoun(ObjectName name) {
        return name.kind() == SchemaObjectKind.ROUTINE ? "function" : name.kind().noun();
    }

    private static boolean fits(SchemaObjectKind wanted, SchemaObject routine) {
        return wanted == SchemaObjectKind.ROUTINE || wanted == routine.kind();
    }

    static String typeList(List<SqlType> types) {
        return types.stream().map(SqlType::displayName).collect(Collectors.joining(", "));
    }

    private static List<Integer> oids(List<SqlType> types) {
        return types.stream().map(SqlType::oid).toList();
    }

    private Optional<SchemaObject> missing(boolean ifExists, SqlException error) {
        edit.failUnless(ifExists, error);
        return Optional.empty();
    }
}
