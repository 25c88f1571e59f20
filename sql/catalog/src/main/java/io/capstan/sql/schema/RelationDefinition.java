package io.capstan.sql.schema;

/// A table, view or sequence. Within a schema, these and the indexes all have different names.
public sealed interface RelationDefinition extends CatalogEntry
        permits TableDefinition, ViewDefinition, SequenceDefinition {
    int schemaOid();

    String name();

    RelationDefinition renamed(int newSchemaOid, String newName);

    /// What messages call this kind of relation.
    default String kindName() {
        return switch (this) {
            case TableDefinition table ->
                    table.isMaterializedView() ? "materialized view" : "table";
            case ViewDefinition _ -> "view";
            case SequenceDefinition _ -> "sequence";
        };
    }
}
