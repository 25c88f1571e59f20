package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.ObjectUse;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.compat.EarlierTemporaryObjects;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Finds the objects that a DROP names, and has them removed.
record DropStatement(SchemaEdit edit, Ddl.Drop drop) {
    void run() {
        var removal = new CascadingDrop(edit);
        List<QualifiedName> names = drop.names();
        switch (drop.kind()) {
            case TABLE, VIEW, MATERIALIZED_VIEW, SEQUENCE ->
                    removal.removeRelations(
                            names.stream()
                                    .flatMap(name -> relation(name).stream())
                                    .distinct()
                                    .toList());
            case INDEX -> names.forEach(name -> dropIndex(name, removal));
            case SCHEMA -> names.forEach(name -> dropSchema(name.name(), removal));
            case DATABASE ->
                    names.forEach(name -> new Databases(edit).drop(name.name(), drop.ifExists()));
        }
        removal.finish(
                drop.cascade(), names.size() == 1 ? kindName() + " " + names.getFirst() : null);
    }

    private Optional<RelationDefinition> relation(QualifiedName name) {
        Optional<RelationDefinition> found = edit.find(name);
        if (found.isPresent()) SchemaEdit.requireKind(found.get(), name, drop.kind());
        else if (edit.context().names().findIndex(name).isPresent())
            throw SchemaEdit.wrongKind(name, drop.kind());
        else reportMissing(SqlState.UNDEFINED_TABLE, name);
        return found;
    }

    private void dropSchema(String name, CascadingDrop removal) {
        List<ObjectUse> lost =
                name.equals(SchemaDefinition.TEMPORARY.name())
                        ? EarlierTemporaryObjects.usesIn(edit.catalog())
                        : List.of();
        if (lost.isEmpty())
            new Schemas(edit).find(name, drop.ifExists()).ifPresent(removal::removeSchema);
        else new ObjectDependents(edit, removal).removeUsers(lost, "schema " + name);
    }

    private void dropIndex(QualifiedName name, CascadingDrop removal) {
        SqlCatalog.TableIndex found = edit.context().names().findIndex(name).orElse(null);
        if (found == null) {
            if (edit.find(name).isPresent()) throw SchemaEdit.wrongKind(name, drop.kind());
            reportMissing(SqlState.UNDEFINED_OBJECT, name);
            return;
        }
        int parentOid = found.table().traits().of(found.index().oid()).parentOid();
        if (parentOid != 0 && !found.index().isConstraint())
            for (IndexDefinition parent :
                    edit.catalog().ancestors(found.table()).getFirst().indexes())
                if (parent.oid() == parentOid)
                    throw CascadingDrop.required("index " + name, "index " + parent.name());
        if (drop.concurrently() && found.table().isPartitioned())
            throw SqlErrors.of(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot drop partitioned index \"%s\" concurrently",
                    name.name());
        if (found.index().isConstraint())
            throw CascadingDrop.required(
                    "index " + name, CascadingDrop.describeConstraint(found.table(), name.name()));
        removal.removeIndex(found.table().oid(), found.index());
    }

    private void reportMissing(SqlState state, QualifiedName name) {
        edit.failUnless(
                drop.ifExists(),
                edit.inMissingSchema(name)
                        .orElse(
                                SqlErrors.of(
                                        state,
                                        "%s \"%s\" does not exist",
                                        kindName(),
                                        name.name())));
    }

    private String kindName() {
        return drop.kind().toString().toLowerCase(Locale.ROOT);
    }
}
