package io.capstan.sql.system;

import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.relation.UserTypes;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.type.RowTypes;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.UserType;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The types of the system schemas that no column can have: the rows of system tables, and those
/// that only signatures name.
final class SystemTypes {
    private static final Map<Long, SqlType> BY_OID = byOid();
    private static final Map<String, SqlType> BY_NAME =
            Collections.unmodifiableMap(
                    all().collect(
                                    Collectors.toMap(
                                            SqlType::name,
                                            type -> type,
                                            (first, _) -> first,
                                            LinkedHashMap::new)));

    private SystemTypes() {}

    private static Map<Long, SqlType> byOid() {
        Map<Long, SqlType> types = new LinkedHashMap<>();
        Stream.concat(
                        Stream.of(DeclaredType.Polymorphic.values()).map(DeclaredType::asType),
                        SystemCatalog.RELATIONS.stream()
                                .map(each ->
                                        UserTypes.rowOf(
                                                SystemCatalog.relation(
                                                                each.schema().name(), each.name())
                                                        .orElseThrow()))
                                .flatMap(row -> Stream.of(row, row.array())))
                .forEach(type -> types.put(type.unsignedOid(), type));
        for (SqlType type :
                List.of(
                        pseudo(2275, "cstring"),
                        pseudo(2281, "internal"),
                        pseudo(3838, "event_trigger"))) types.put(type.unsignedOid(), type);
        return Collections.unmodifiableMap(types);
    }

    /// Tools name these to leave out the functions that SQL cannot call.
    private static SqlType pseudo(int oid, String name) {
        return SqlType.of(
                TypeKind.VOID,
                new UserType.Opaque(
                        UserTypes.identity(oid, 0, CatalogObjects.PG_CATALOG.name(), name)));
    }

    static Stream<SqlType> all() {
        return BY_OID.values().stream();
    }

    static Optional<SqlType> find(long oid) {
        return Optional.ofNullable(BY_OID.get(oid));
    }

    static Optional<SqlType> find(String schema, String name) {
        return Optional.ofNullable(BY_NAME.get(name))
                .filter(type -> schemaOf(type).name().equals(schema));
    }

    static Optional<SqlType> rowOf(RelationInfo relation) {
        return relation instanceof RelationInfo.BuiltIn
                ? find(Integer.toUnsignedLong(RowTypes.oid(relation.oid())))
                : Optional.empty();
    }

    static SchemaDefinition schemaOf(SqlType type) {
        UserType named = type.userType();
        return named != null
                        && named.identity()
                                .schema()
                                .equals(CatalogObjects.INFORMATION_SCHEMA.name())
                ? CatalogObjects.INFORMATION_SCHEMA
                : CatalogObjects.PG_CATALOG;
    }
}
