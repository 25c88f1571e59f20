package io.capstan.sql.system;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.type.SqlType;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The result of `pg_identify_object`, which finds an object by its system table, its oid and the
/// number of a column. Of an object that does not exist, only the type is known.
///
/// @param name present if it is unique within the schema
/// @param identity the text that names the object whatever the search path is
record ObjectIdentity(
        String type, @Nullable String schema, @Nullable String name, @Nullable String identity) {

    static Object of(Arguments a) {
        ObjectIdentity found =
                find(CatalogObjects.of(a.context()), a.int8(0), a.int8(1), a.int4(2));
        return a.record(found.type, found.schema, found.name, found.identity);
    }

    private static ObjectIdentity find(
            CatalogObjects objects, long systemTable, long oid, int column) {
        String table =
                objects.relation(systemTable)
                        .filter(RelationInfo.BuiltIn.class::isInstance)
                        .map(RelationInfo::name)
                        .orElse(Long.toString(systemTable));
        return switch (table) {
            case "pg_class" ->
                    orMissing(
                            "relation",
                            objects.relation(oid)
                                    .flatMap(found -> relation(objects, found, column)));
            case "pg_namespace" ->
                    orMissing("schema", objects.schema(oid).map(found -> schema(found.name())));
            case "pg_constraint" ->
                    orMissing(
                            "constraint", objects.constraint(oid).map(ObjectIdentity::constraint));
            case "pg_type" -> orMissing("type", SqlType.byOid(oid).map(ObjectIdentity::type));
            default -> throw SqlException.unsupported("pg_identify_object for objects of " + table);
        };
    }

    private static ObjectIdentity orMissing(String type, Optional<ObjectIdentity> found) {
        return found.orElseGet(() -> new ObjectIdentity(type, null, null, null));
    }

    private static Optional<ObjectIdentity> relation(
            CatalogObjects objects, RelationInfo relation, int number) {
        String kind = relation.kind().name().toLowerCase(Locale.ROOT);
        String schema = Identifiers.quote(relation.schema().name());
        String name = Identifiers.quote(relation.name());
        if (number == 0)
            return Optional.of(new ObjectIdentity(kind, schema, name, relation.qualifiedName()));
        return Optional.of(
                orMissing(
                        kind + " column",
                        PgAttributeRow.of(objects, relation)
                                .filter(column -> column.number() == number)
                                .findFirst()
                                .map(column ->
                                        relation.qualifiedName()
                                                + "."
                                                + Identifiers.quote(column.name()))
                                .map(identity ->
                                        new ObjectIdentity(
                                                kind + " column", schema, name, identity))));
    }

    private static ObjectIdentity schema(String name) {
        return new ObjectIdentity("schema", null, Identifiers.quote(name), Identifiers.quote(name));
    }

    private static ObjectIdentity constraint(ConstraintInfo constraint) {
        return new ObjectIdentity(
                "table constraint",
                Identifiers.quote(constraint.schema().name()),
                null,
                Identifiers.quote(constraint.name()) + " on " + constraint.table().qualifiedName());
    }

    /// Only the types that the SQL standard spells in its own way need no schema.
    private static ObjectIdentity type(SqlType type) {
        String schema = CatalogObjects.PG_CATALOG.name();
        SqlType base = type.isArray() ? type.element() : type;
        boolean standard =
                base.is(SqlType.NUMERIC)
                        || base.is(SqlType.INTERVAL)
                        || !base.displayName().replace("\"", "").equals(base.name());
        return new ObjectIdentity(
                "type",
                schema,
                Identifiers.quote(type.name()),
                (standard ? "" : schema + ".") + type.displayName());
    }
}
