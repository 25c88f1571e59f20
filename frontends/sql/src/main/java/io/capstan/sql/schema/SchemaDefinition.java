package io.capstan.sql.schema;

/// A namespace for relations.
public record SchemaDefinition(int oid, String name) implements CatalogEntry {
    /// The schema of a new database, with the oid that it has in PostgreSQL.
    public static final SchemaDefinition PUBLIC = new SchemaDefinition(2200, "public");
}
