package io.capstan.sql.schema;

import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.List;

/// A type that CREATE TYPE, CREATE DOMAIN or an extension has made. [CatalogTypes] turns it into a
/// [SqlType].
public sealed interface TypeDefinition extends SchemaObject
        permits EnumDefinition, DomainDefinition, CompositeDefinition, ExtensionType {
    int arrayOid();

    @Override
    default SchemaObjectKind kind() {
        return SchemaObjectKind.TYPE;
    }

    @Override
    default List<Integer> partOids() {
        return List.of(arrayOid());
    }
}
