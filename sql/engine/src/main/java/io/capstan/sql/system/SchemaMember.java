package io.capstan.sql.system;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.SchemaDefinition;

/// Something with a name in a schema.
interface SchemaMember {
    SchemaDefinition schema();

    String name();

    /// `schema.name`, with quotes where SQL needs them.
    default String qualifiedName() {
        return Identifiers.quote(schema().name()) + "." + Identifiers.quote(name());
    }
}
