package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.relation.Column;
import io.capstan.sql.schema.CatalogChanges;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.table.CatalogNamespace;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// COMMENT ON.
record Comments(SchemaEdit edit) {
    void set(Ddl.Comment comment) {
        QualifiedName name = comment.name();
        int oid =
                switch (comment.kind()) {
                    case DATABASE -> throw SqlException.unsupported("COMMENT ON DATABASE");
                    case SCHEMA -> new Schemas(edit).find(name.name(), false).orElseThrow().oid();
                    case INDEX ->
                            edit.context()
                                    .names()
                                    .findIndex(name)
                                    .orElseThrow(() -> CatalogNamespace.undefinedRelation(name))
                                    .index()
                                    .oid();
                    case TABLE, VIEW, MATERIALIZED_VIEW, SEQUENCE -> {
                        RelationDefinition relation = edit.relation(name, false).orElseThrow();
                        SchemaEdit.requireKind(relation, name, comment.kind());
                        yield relation.oid();
                    }
                };
        replace(oid, 0, comment.text());
    }

    void set(Ddl.CommentOnColumn comment) {
        if (new Composites(edit).comment(comment)) return;
        RelationDefinition relation = edit.relation(comment.table(), false).orElseThrow();
        Column column =
                edit.context().names().relation(relation).columns().stream()
                        .filter(found -> !found.hidden() && found.name().equals(comment.column()))
                        .findFirst()
                        .orElseThrow(() -> SchemaEdit.undefinedColumn(relation, comment.column()));
        replace(relation.oid(), column.number(), comment.text());
    }

    void set(Ddl.CommentOnConstraint comment) {
        TableDefinition table = edit.requireTable(comment.table());
        Integer oid = table.constraintOids().get(comment.constraint());
        if (oid == null) throw Constraints.undefined(table, comment.constraint());
        replace(oid, 0, comment.text());
    }

    /// Removes the comments and properties of objects that were dropped.
    void removeOrphans() {
        CatalogChanges changes = edit.changes();
        Set<Integer> owners = new TreeSet<>(changes.withAffected().oids());
        for (TableDefinition table : changes.earlier(TableDefinition.class)) {
            table.allIndexes().forEach(index -> owners.add(index.oid()));
            owners.addAll(table.constraintOids().values());
        }
        changes.earlier(SchemaObject.class).forEach(object -> owners.addAll(object.partOids()));
        owners.remove(0);
        owners.forEach(this::removeOrphansOf);
    }

    private void removeOrphansOf(int ownerOid) {
        SqlCatalog catalog = edit.catalog();
        if (!catalog.hasObjectOrPart(ownerOid))
            for (SchemaObject object : catalog.childrenOf(SchemaObject.class, ownerOid)) {
                edit.remove(object.oid());
                removeOrphansOf(object.oid());
            }
        if (catalog.wholeOf(ownerOid).isEmpty())
            catalog.childrenOf(ObjectComment.class, ownerOid)
                    .forEach(comment -> edit.remove(comment.oid()));
        else if (catalog.entry(ownerOid).orElse(null) instanceof TableDefinition table) {
            new VectorIndexes(edit).removeUnusedCentres(table);
            for (ObjectComment comment : catalog.commentsOn(ownerOid))
                if (comment.column() != 0 && table.position(comment.column()) < 0)
                    edit.remove(comment.oid());
        }
    }

    /// Replaces the words of a property, which is stored like a comment.
    void set(ObjectProperty property, int objectOid, List<String> words) {
        if (property.of(edit.catalog(), objectOid).equals(words)) return;
        property.entries(edit.catalog(), objectOid).forEach(old -> edit.remove(old.oid()));
        if (!words.isEmpty()) edit.put(property.entry(edit.newId(), objectOid, words));
    }

    void replace(int objectOid, int column, @Nullable String text) {
        for (ObjectComment old : edit.catalog().commentsOn(objectOid)) {
            if (old.column() == column) edit.remove(old.oid());
        }
        if (text != null && !text.isEmpty())
            edit.put(new ObjectComment(edit.newId(), objectOid, column, text));
    }
}
