package io.capstan.sql.system;

import io.capstan.sql.function.compat.LaterBuiltIns;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.CatalogTypes;
import io.capstan.sql.schema.CompositeDefinition;
import io.capstan.sql.schema.DomainDefinition;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TypeDefinition;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.type.CompositeType;
import io.capstan.sql.type.DomainType;
import io.capstan.sql.type.EnumType;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.TypeNames;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A type as the system tables show it: built in, defined by a user, or the row of a relation.
record TypeInfo(CatalogObjects objects, SqlType type) implements SchemaMember {
    /// With their array types.
    static Stream<TypeInfo> all(CatalogObjects objects) {
        CatalogTypes types = objects.catalog().types();
        Stream<SqlType> defined =
                objects.entries(CatalogEntry.class)
                        .flatMap(entry ->
                                entry instanceof TypeDefinition type
                                        ? Stream.of(types.of(type))
                                        : types.rowType(entry).stream());
        return Stream.concat(
                        Stream.concat(SqlType.all().stream(), SystemTypes.all()),
                        defined.flatMap(type -> Stream.of(type, type.array())))
                .map(type -> new TypeInfo(objects, type));
    }

    static Optional<TypeInfo> find(CatalogObjects objects, long oid) {
        return SystemTypes.find(oid)
                .or(() -> SqlType.byOid(oid))
                .or(() -> objects.catalog().types().find(oid))
                .map(type -> new TypeInfo(objects, type));
    }

    static Optional<TypeInfo> find(CatalogObjects objects, @Nullable String schema, String name) {
        List<String> path = schema == null ? objects.session().searchPath() : List.of(schema);
        // Release 0.3 had none of the SystemTypes either.
        boolean isLater =
                LaterBuiltIns.hasType(name)
                        || path.stream().anyMatch(each -> SystemTypes.find(each, name).isPresent());
        return (isLater ? EarlierRules.pathForLaterBuiltIn(name, path, objects.catalog()) : path)
                .stream()
                        .flatMap(each -> inSchema(objects, each, name).stream())
                        .findFirst()
                        .map(type -> new TypeInfo(objects, type));
    }

    static Optional<Long> oid(CatalogObjects objects, TypeName name) {
        return find(objects, name.name().schema(), name.name().name())
                .map(found -> (name.array() ? found.type.array() : found.type).unsignedOid());
    }

    private static Optional<SqlType> inSchema(CatalogObjects objects, String schema, String name) {
        if (schema.equals(CatalogObjects.PG_CATALOG.name()))
            return TypeNames.find(name).or(() -> SystemTypes.find(schema, name));
        if (schema.equals(CatalogObjects.INFORMATION_SCHEMA.name()))
            return SystemTypes.find(schema, name);
        return objects.catalog()
                .schema(schema)
                .flatMap(found -> objects.catalog().type(found.oid(), name));
    }

    @Override
    public SchemaDefinition schema() {
        return switch (objects.catalog().types().entryOf(type).orElse(null)) {
            case TypeDefinition definition -> objects.catalog().schema(definition.schemaOid());
            case RelationDefinition relation -> objects.catalog().schema(relation.schemaOid());
            case null, default -> SystemTypes.schemaOf(type);
        };
    }

    @Override
    public String name() {
        return type.name();
    }

    long oid() {
        return type.unsignedOid();
    }

    boolean isVisible() {
        return (type.userType() == null && !type.kind().isLaterBuiltIn())
                || find(objects, null, type.scalar().name())
                        .filter(found -> found.type.oid() == type.scalar().oid())
                        .isPresent();
    }

    /// The shortest SQL that names the type in this session.
    String shortName() {
        if (type.userType() == null) return (isVisible() ? "" : "pg_catalog.") + type.displayName();
        return isVisible()
                ? Identifiers.quote(type.scalar().name()) + (type.isArray() ? "[]" : "")
                : type.format();
    }

    /// `pg_type.typtype`.
    char kindCode() {
        if (type.kind() == TypeKind.VOID) return 'p';
        if (type.isArray()) return type.isStorable() ? 'b' : 'p';
        return switch (type.userType()) {
            case DomainType _ -> 'd';
            case EnumType _ -> 'e';
            case CompositeType _ -> 'c';
            case null, default -> RangeTables.typeCode(type);
        };
    }

    /// The row of `pg_class` that has its fields; 0 if it has none.
    int relationOid() {
        if (kindCode() != 'c') return 0;
        return objects.catalog()
                .object(CompositeDefinition.class, type.oid())
                .map(CompositeDefinition::relationOid)
                .orElse(type.relationOid());
    }

    long elementOid() {
        return type.hasElements() && !type.isDomain() ? type.element().unsignedOid() : 0;
    }

    long arrayOid() {
        return !type.isArray() && type.kind().hasArrayType() ? type.array().unsignedOid() : 0;
    }

    Optional<DomainDefinition> domain() {
        return objects.catalog().object(DomainDefinition.class, type.oid());
    }

    /// The default of a domain, as it is stored.
    @Nullable String defaultSql() {
        return domain().map(DomainDefinition::defaultValue).map(StoredExpression::sql).orElse(null);
    }

    /// `data_type` of `information_schema`.
    String standardName() {
        if (type.hasElements() && !type.isDomain()) return "ARRAY";
        return type.userType() == null ? type.displayName() : "USER-DEFINED";
    }

    /// The type that a domain is directly based on; any other type itself.
    TypeInfo underlying() {
        return domain().map(domain -> new TypeInfo(objects, domain.base())).orElse(this);
    }
}
