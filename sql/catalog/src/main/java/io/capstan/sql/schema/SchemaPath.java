package io.capstan.sql.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Translates a search path between the names of its schemas and their oids, which outlast renames.
public final class SchemaPath {
    private static final String SYSTEM_SCHEMA = "pg_catalog";
    private static final int SYSTEM_SCHEMA_OID = 11;

    private SchemaPath() {}

    /// With `pg_catalog` at its place, and without the temporary schema.
    public static List<Integer> oids(SqlCatalog catalog, List<String> names) {
        List<Integer> path = new ArrayList<>();
        if (!names.contains(SYSTEM_SCHEMA)) path.add(SYSTEM_SCHEMA_OID);
        for (String name : names) {
            if (name.equals(SYSTEM_SCHEMA)) path.add(SYSTEM_SCHEMA_OID);
            else if (!SchemaDefinition.namesTemporary(name))
                catalog.schema(name).ifPresent(schema -> path.add(schema.oid()));
        }
        return path;
    }

    public static List<String> names(SqlCatalog catalog, List<Integer> oids) {
        return oids.stream()
                .flatMap(oid ->
                        oid == SYSTEM_SCHEMA_OID
                                ? Stream.of(SYSTEM_SCHEMA)
                                : catalog
                                        .object(SchemaDefinition.class, oid)
                                        .map(SchemaDefinition::name)
                                        .stream())
                .toList();
    }
}
