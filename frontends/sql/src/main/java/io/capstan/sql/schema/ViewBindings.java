package io.capstan.sql.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What the names in a view's query can mean besides relations and built-in objects. Binding the
/// query among only these repeats the choices that were made when the view was created.
///
/// @param searchPath the schemas for names without one, with `pg_catalog` at its place
/// @param objects the oids of routines, operators and collations
public record ViewBindings(List<String> searchPath, List<Integer> objects) {
    private static final String SYSTEM_SCHEMA = "pg_catalog";
    private static final int SYSTEM_SCHEMA_OID = 11;

    /// Empty for a view from before cluster version 14.
    public static Optional<ViewBindings> of(SqlCatalog catalog, int viewOid) {
        List<String> path = new ArrayList<>();
        List<Integer> objects = new ArrayList<>();
        for (String word : ObjectProperty.VIEW_BINDINGS.of(catalog, viewOid)) {
            int oid = Integer.parseInt(word);
            if (oid == SYSTEM_SCHEMA_OID) path.add(SYSTEM_SCHEMA);
            else if (catalog.entry(oid).orElse(null) instanceof SchemaDefinition schema)
                path.add(schema.name());
            else objects.add(oid);
        }
        return path.isEmpty() ? Optional.empty() : Optional.of(new ViewBindings(path, objects));
    }

    /// For a query that names the user's routines with their schemas.
    public ViewBindings withBuiltInsFirst() {
        return new ViewBindings(
                Stream.concat(Stream.of(SYSTEM_SCHEMA), searchPath.stream()).distinct().toList(),
                objects);
    }

    /// The value of [ObjectProperty#VIEW_BINDINGS].
    public List<String> words(SqlCatalog catalog) {
        if (!searchPath.contains(SYSTEM_SCHEMA)) return withBuiltInsFirst().words(catalog);
        Stream<Integer> schemas =
                searchPath.stream()
                        .flatMap(name ->
                                name.equals(SYSTEM_SCHEMA)
                                        ? Stream.of(SYSTEM_SCHEMA_OID)
                                        : catalog.schema(name).map(SchemaDefinition::oid).stream());
        return Stream.concat(schemas, objects.stream()).map(String::valueOf).toList();
    }
}
