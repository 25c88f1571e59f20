package io.capstan.sql.system;

import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.compat.LaterBuiltIns;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.StoredNames;
import io.capstan.sql.schema.InstalledExtension;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Writes the names in a stored expression as the session would have to: with their schema exactly
/// if the search path does not find them. A stored name without a schema is built in or in
/// `public`.
record ShownNames(CatalogObjects objects) {
    String in(String stored) {
        return StoredNames.replace(stored, this::name);
    }

    /// The relations that the expression names in constants, as in `nextval('ids'::regclass)`.
    List<RelationInfo> relationsIn(String stored) {
        List<RelationInfo> found = new ArrayList<>();
        var _ =
                StoredNames.replace(
                        stored,
                        (use, name) -> {
                            if (use == StoredNames.Use.RELATION)
                                relation(name).ifPresent(found::add);
                            return Optional.empty();
                        });
        return found;
    }

    private Optional<String> name(StoredNames.Use use, QualifiedName name) {
        return switch (use) {
            case RELATION -> relation(name).map(objects::shortName);
            case TYPE ->
                    object(SchemaObjectKind.TYPE, name)
                            .or(() ->
                                    name.schema() == null
                                            ? laterType(name.name())
                                            : relation(name).map(objects::shortName));
            case FUNCTION ->
                    "pg_catalog".equals(name.schema())
                            ? laterFunction(name.name())
                            : object(SchemaObjectKind.FUNCTION, name);
            case OPERATOR -> Optional.of(operator(name));
            case TEXT_SEARCH_DICTIONARY -> object(SchemaObjectKind.TEXT_SEARCH_DICTIONARY, name);
            case COLLATION -> object(SchemaObjectKind.COLLATION, name);
            case TEXT_SEARCH_CONFIGURATION ->
                    object(SchemaObjectKind.TEXT_SEARCH_CONFIGURATION, name);
        };
    }

    private Optional<String> laterFunction(String name) {
        boolean isLater =
                objects.session().functionCatalog().overloads(name).stream()
                        .anyMatch(each -> LaterBuiltIns.hasFunction(each.signature()));
        return isLater && RoutineInfo.named(objects, QualifiedName.of(name, 0)).findAny().isEmpty()
                ? Optional.of(Identifiers.quote(name))
                : Optional.empty();
    }

    private Optional<String> laterType(String name) {
        return LaterBuiltIns.hasType(name)
                ? TypeInfo.find(objects, "pg_catalog", name).map(TypeInfo::shortName)
                : Optional.empty();
    }

    /// An operator with a schema is a user's, or belongs to an extension that may have moved since.
    private String operator(QualifiedName name) {
        String written = Objects.requireNonNull(name.schema());
        if (written.equals("pg_catalog")) return name.name();
        String schema =
                has(written, SchemaObjectKind.OPERATOR, name.name()) || isOfExtension(name)
                        ? written
                        : extensionSchema(
                                written.equals(ResolvedCall.TRIGRAM_SCHEMA)
                                        ? "similarity"
                                        : "citext");
        return schema == null || objects.session().searchPath().contains(schema)
                ? name.name()
                : StoredNames.operator(schema, name.name());
    }

    private Optional<RelationInfo> relation(QualifiedName name) {
        return name.schema() != null
                ? objects.relation(name)
                : objects.relation(name.inSchema(SchemaDefinition.PUBLIC.name()))
                        .or(() -> objects.relation(name));
    }

    private Optional<String> object(SchemaObjectKind kind, QualifiedName name) {
        String schema = name.schema() != null ? name.schema() : extensionSchema(name.name());
        if (schema == null) return Optional.empty();
        boolean mayBeOfExtension =
                kind == SchemaObjectKind.FUNCTION
                        && (schema.equals(extensionSchema("citext")) || isOfExtension(name));
        if (name.schema() != null && !mayBeOfExtension && !has(schema, kind, name.name()))
            return Optional.empty();
        boolean visible =
                objects.session().searchPath().stream()
                        .filter(candidate ->
                                candidate.equals(schema) || has(candidate, kind, name.name()))
                        .findFirst()
                        .filter(schema::equals)
                        .isPresent();
        return Optional.of(
                (visible ? "" : Identifiers.quote(schema) + ".") + Identifiers.quote(name.name()));
    }

    /// What an extension offers is built in here, but PostgreSQL has it in the extension's schema.
    private @Nullable String extensionSchema(String member) {
        return InstalledExtension.offering(member, objects.catalog())
                .map(extension -> objects.catalog().schema(extension.schemaOid()).name())
                .orElse(null);
    }

    private boolean has(String schema, SchemaObjectKind kind, String name) {
        return objects.catalog().schema(schema).stream()
                .flatMap(found ->
                        objects.catalog().named(SchemaObject.class, found.oid(), name).stream())
                .anyMatch(object -> object.kind().systemTableOid() == kind.systemTableOid());
    }

    private boolean isOfExtension(QualifiedName name) {
        return !objects.session()
                .functionCatalog()
                .extensionsOffering(name.schema(), name.name())
                .isEmpty();
    }
}
