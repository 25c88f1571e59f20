package io.capstan.sql.ddl;

import io.capstan.core.format.Feature;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.Extension;
import io.capstan.sql.schema.ExtensionType;
import io.capstan.sql.schema.InstalledExtension;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.syntax.ObjectDdl;
import io.capstan.sql.syntax.ObjectName;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.type.TypeKind;

/// CREATE EXTENSION. It records the [Extension] and its types; their code is built in.
record Extensions(SchemaEdit edit) {
    void create(ObjectDdl.CreateExtension create) {
        Extension extension =
                Extension.named(create.name())
                        .orElseThrow(() ->
                                SqlException.unsupported("extension \"" + create.name() + "\"")
                                        .withHint(
                                                "The view pg_available_extensions lists those that are built in."));
        if (extension == Extension.PLPGSQL
                || edit.catalog().objects(InstalledExtension.class).stream()
                        .anyMatch(installed -> installed.name().equals(create.name()))) {
            edit.failUnless(
                    create.ifNotExists(),
                    SqlErrors.of(
                            SqlState.DUPLICATE_OBJECT,
                            "extension \"%s\" already exists",
                            create.name()));
            return;
        }
        if (create.version() != null && !create.version().equals(extension.version()))
            throw SqlErrors.of(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "extension \"%s\" has no installation script nor update path for version \"%s\"",
                    create.name(),
                    create.version());
        // Dumps of PostgreSQL name the system schema for extensions that a superuser has put there.
        String schema =
                "pg_catalog".equals(create.schema())
                        ? SchemaDefinition.PUBLIC.name()
                        : create.schema();
        int schemaOid =
                edit.schemaFor(
                        new QualifiedName(null, schema, create.name(), SqlException.NO_POSITION));
        Feature needed = extension == Extension.VECTOR ? Feature.VECTORS : Feature.LATER_TYPES;
        if (extension.types().stream().anyMatch(TypeKind::hasHandler))
            edit.database().store().require(needed, "extension \"" + create.name() + "\"");
        if (!edit.allowsNewFormats()) return;
        var installed =
                new InstalledExtension(edit.newId(), schemaOid, create.name(), extension.version());
        edit.put(installed);
        for (TypeKind kind : extension.types())
            put(new ExtensionType(edit.newId(), edit.newId(), schemaOid, installed.oid(), kind));
        new Comments(edit).replace(installed.oid(), 0, extension.comment());
    }

    void put(ExtensionType type) {
        if (edit.catalog().type(type.schemaOid(), type.name()).isPresent())
            throw TypeRules.duplicate(type.name());
        edit.put(type);
    }

    /// Whether it names an extension that exists without being recorded.
    boolean hasNoEntry(ObjectName name) {
        return name.kind() == SchemaObjectKind.EXTENSION
                && Extension.named(name.name().name())
                        .filter(extension ->
                                extension == Extension.PLPGSQL || !edit.allowsNewFormats())
                        .isPresent();
    }
}
