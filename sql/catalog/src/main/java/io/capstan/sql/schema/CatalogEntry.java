package io.capstan.sql.schema;

/// What one row of the catalog defines.
public sealed interface CatalogEntry
        permits SchemaDefinition, RelationDefinition, ObjectComment, SchemaObject {
    /// Identifies the entry. Oids are never used twice.
    int oid();
}
