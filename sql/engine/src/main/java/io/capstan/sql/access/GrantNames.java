package io.capstan.sql.access;

import io.capstan.core.access.Grant;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import java.util.Optional;

/// The names under which grants know the objects of one database.
record GrantNames(String database, SqlCatalog catalog) {
    /// All tables of a database, or of a database's schema.
    static String allIn(String... path) {
        return Grant.sqlName(path) + "/*";
    }

    String ofSchema(String schema) {
        return allIn(database, schema);
    }

    /// Empty for an entry without a name of its own, and in a schema that is gone. A column's
    /// sequence counts as its table.
    Optional<String> ofEntry(CatalogEntry entry) {
        return switch (entry) {
            case SchemaDefinition schema -> Optional.of(ofSchema(schema.name()));
            case SequenceDefinition sequence
                    when sequence.owner() != null
                            && catalog.entry(sequence.owner().tableOid()).isPresent() ->
                    ofEntry(catalog.table(sequence.owner().tableOid()));
            case TableDefinition table when table.storage().isKeyValueTable() ->
                    Optional.of(table.name());
            case RelationDefinition relation ->
                    catalog.object(SchemaDefinition.class, relation.schemaOid())
                            .map(schema -> Grant.sqlName(database, schema.name(), relation.name()));
            case SchemaObject object -> catalog.entry(object.schemaOid()).flatMap(this::ofEntry);
            case ObjectComment _ -> Optional.empty();
        };
    }
}
