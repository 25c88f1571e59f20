package io.capstan.sql.ddl;

import io.capstan.sql.binder.TypeResolver;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.CompositeDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TypeDdl;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;

/// Creates and changes composite types. Stored values name their fields by number, so adding or
/// dropping an attribute rewrites only tables that have an index on such values.
record Composites(SchemaEdit edit) {
    void create(TypeDdl.CreateComposite create) {
        int schemaOid = new TypeStatements(edit).schemaFor(create.name());
        edit.claimName(schemaOid, create.name().name(), false);
        var type =
                new CompositeDefinition(
                        edit.newId(),
                        edit.newId(),
                        edit.newId(),
                        schemaOid,
                        create.name().name(),
                        List.of(),
                        0);
        for (TypeDdl.Attribute attribute : create.attributes()) type = with(type, attribute);
        edit.put(type);
    }

    void alter(TypeDdl.AlterComposite alter) {
        for (TypeDdl.AttributeChange change : alter.changes()) {
            CompositeDefinition type = changed(require(alter.name()), change);
            edit.put(type);
            new TypedTables(edit).passOn(type, change, alter.cascade());
        }
    }

    /// COMMENT ON COLUMN. Returns false if it names no composite type.
    boolean comment(Ddl.CommentOnColumn comment) {
        CompositeDefinition type = find(comment.table()).orElse(null);
        if (type != null)
            new Comments(edit)
                    .replace(
                            type.relationOid(),
                            attribute(type, comment.column()).number(),
                            comment.text());
        return type != null;
    }

    private CompositeDefinition changed(CompositeDefinition type, TypeDdl.AttributeChange change) {
        return switch (change) {
            case TypeDdl.AddAttribute(TypeDdl.Attribute added) ->
                    with(withFreeName(type, added.name()), added);
            case TypeDdl.DropAttribute(String name, boolean ifExists) -> {
                if (type.attribute(name).isEmpty())
                    edit.failUnless(ifExists, undefined(type, name));
                yield type.with(
                        type.attributes().stream()
                                .filter(attribute -> !attribute.name().equals(name))
                                .toList());
            }
            case TypeDdl.SetAttributeType(TypeDdl.Attribute changed) -> {
                TableColumn old = attribute(type, changed.name());
                TypeRules.requireUnused(edit, "type", type.name(), type.oid());
                yield type.with(
                        NewColumns.column(List.of(), old.number(), old.name(), typeOf(changed)));
            }
            case TypeDdl.RenameAttribute(String name, String newName) -> {
                TableColumn old =
                        type.attribute(name)
                                .orElseThrow(() ->
                                        SqlErrors.of(
                                                SqlState.UNDEFINED_COLUMN,
                                                "column \"%s\" does not exist",
                                                name));
                yield withFreeName(type, newName).with(old.withName(newName));
            }
        };
    }

    private CompositeDefinition with(CompositeDefinition type, TypeDdl.Attribute added) {
        return type.with(
                NewColumns.column(
                        type.attributes(), type.lastNumber() + 1, added.name(), typeOf(added)));
    }

    private SqlType typeOf(TypeDdl.Attribute attribute) {
        return TypeResolver.resolve(
                attribute.type(), attribute.collation(), edit.context().names());
    }

    Optional<CompositeDefinition> find(QualifiedName name) {
        return edit.context()
                .names()
                .type(name.schema(), name.name())
                .flatMap(type -> edit.catalog().object(CompositeDefinition.class, type.oid()));
    }

    private CompositeDefinition require(QualifiedName name) {
        return find(name)
                .orElseThrow(() ->
                        edit.find(name).isPresent()
                                ? SqlErrors.of(
                                        SqlState.WRONG_OBJECT_TYPE,
                                        "\"%s\" is not a composite type",
                                        name.name())
                                : CatalogNamespace.undefinedRelation(name));
    }

    private static CompositeDefinition withFreeName(CompositeDefinition type, String name) {
        if (type.attribute(name).isEmpty()) return type;
        throw SqlErrors.of(
                SqlState.DUPLICATE_COLUMN,
                "column \"%s\" of relation \"%s\" already exists",
                name,
                type.name());
    }

    private static TableColumn attribute(CompositeDefinition type, String name) {
        return type.attribute(name).orElseThrow(() -> undefined(type, name));
    }

    private static SqlException undefined(CompositeDefinition type, String name) {
        return SqlErrors.of(
                SqlState.UNDEFINED_COLUMN,
                "column \"%s\" of relation \"%s\" does not exist",
                name,
                type.name());
    }
}
