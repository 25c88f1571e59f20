package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.ExtensionType;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.syntax.ObjectDdl;
import io.capstan.sql.syntax.ObjectName;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.List;

/// DROP, RENAME, SET SCHEMA and COMMENT for every kind of [SchemaObject].
record ObjectChanges(SchemaEdit edit) {
    void run(ObjectDdl statement) {
        var lookup = new ObjectLookup(edit);
        switch (statement) {
            case ObjectDdl.DropObjects drop -> drop(drop);
            case ObjectDdl.RenameObject(ObjectName name, String newName) -> {
                SchemaObject object = lookup.require(name);
                replace(object, object.renamed(object.schemaOid(), newName));
            }
            case ObjectDdl.MoveObject(ObjectName name, String schema) -> {
                SchemaObject object = lookup.require(name);
                int schemaOid = new Schemas(edit).find(schema, false).orElseThrow().oid();
                if (schemaOid != object.schemaOid())
                    replace(object, object.renamed(schemaOid, object.name()));
            }
            case ObjectDdl.MoveRelation move -> new Renames(edit).move(move);
            case ObjectDdl.CreateExtension create -> new Extensions(edit).create(create);
            case ObjectDdl.CommentOnObject comment
                    when new Extensions(edit).hasNoEntry(comment.name()) -> {}
            case ObjectDdl.CommentOnObject comment -> {
                SchemaObject object = lookup.require(comment.name());
                edit.rules().requireOwnerOf(object);
                new Comments(edit).replace(object.oid(), 0, comment.text());
            }
        }
    }

    private void drop(ObjectDdl.DropObjects drop) {
        List<SchemaObject> found =
                drop.names().stream()
                        .flatMap(
                                name -> new ObjectLookup(edit).find(name, drop.ifExists()).stream())
                        .distinct()
                        .toList();
        var descriptions = edit.namesBefore().descriptions();
        for (SchemaObject object : found) {
            for (SchemaObject.Dependency dependency : object.dependencies()) {
                if (dependency.strength() == SchemaObject.Strength.INTERNAL)
                    throw CascadingDrop.required(
                            descriptions.of(object),
                            descriptions.of(dependency.oid(), dependency.column()));
            }
        }
        edit.rules().requireRightToDrop(found);
        var removal = new CascadingDrop(edit);
        removal.removeObjects(found);
        removal.finish(
                drop.cascade(), found.size() == 1 ? descriptions.of(found.getFirst()) : null);
    }

    private void replace(SchemaObject old, SchemaObject renamed) {
        if (new ObjectLookup(edit).withNameOf(renamed).isPresent())
            throw duplicate(renamed, old.schemaOid() != renamed.schemaOid());
        NameUpdates.around(
                edit,
                () -> {
                    edit.put(renamed);
                    for (ExtensionType member : edit.catalog().objects(ExtensionType.class))
                        if (member.extensionOid() == old.oid())
                            new Extensions(edit).put(member.inSchema(renamed.schemaOid()));
                });
    }

    private SqlException duplicate(SchemaObject object, boolean moved) {
        SchemaObjectKind kind = object.kind();
        String place =
                edit.catalog()
                        .object(SchemaDefinition.class, object.schemaOid())
                        .map(schema -> " in schema \"" + schema.name() + '"')
                        .orElse("");
        if (kind.naming() == SchemaObjectKind.Naming.WITH_ARGUMENTS)
            return SqlErrors.of(
                    SqlState.DUPLICATE_FUNCTION,
                    "function %s(%s) already exists%s",
                    object.name(),
                    ObjectLookup.typeList(object.identityArguments()),
                    place);
        if (edit.catalog().entry(object.parentOid()).orElse(null)
                instanceof RelationDefinition parent)
            return SqlErrors.of(
                    SqlState.DUPLICATE_OBJECT,
                    "%s \"%s\" for %s \"%s\" already exists",
                    kind.noun(),
                    object.name(),
                    kind == SchemaObjectKind.TRIGGER ? "relation" : "table",
                    parent.name());
        boolean isType = kind.systemTableOid() == SchemaObjectKind.TYPE.systemTableOid();
        return SqlErrors.of(
                SqlState.DUPLICATE_OBJECT,
                "%s \"%s\" already exists%s",
                isType ? "type" : kind.noun(),
                object.name(),
                isType && !moved ? "" : place);
    }
}
