package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.relation.Column;
import io.capstan.sql.schema.CatalogEntry;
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
        SqlCatalog catalog = edit.catalog();
        Set<Integer> parts = new TreeSet<>();
        for (TableDefinition table : catalog.tables()) {
            table.allIndexes().forEach(index -> parts.add(index.oid()));
            parts.addAll(table.constraintOids().values());
        }
        catalog.objects().forEach(object -> parts.addAll(object.partOids()));
        for (SchemaObject object : catalog.objects()) {
            int parent = object.parentOid();
            if (parent >= SqlCatalog.FIRST_USER_OID
                    && catalog.entry(parent).isEmpty()
                    && !parts.contains(parent)) edit.remove(object.oid());
        }
        for (ObjectComment comment : catalog.comments()) {
            CatalogEntry object = catalog.entry(comment.objectOid()).orElse(null);
            boolean columnDropped =
                    comment.column() != 0
                            && object instanceof TableDefinition table
                            && table.position(comment.column()) < 0;
            if (columnDropped || (object == null && !parts.contains(comment.objectOid())))
                edit.remove(comment.oid());
        }
        for (ObjectComment property : catalog.properties()) {
            int owner = property.objectOid();
            if (catalog.entry(owner).isEmpty() && !parts.contains(owner))
                edit.remove(property.oid());
        }
    }

    /// Replaces the words of a property, which is stored like a comment.
    void set(ObjectProperty property, int objectOid, List<String> words) {
        if (property.of(edit.catalog(), objectOid).equals(words)) return;
        property.entries(edit.catalog(), objectOid).forEach(old -> edit.remove(old.oid()));
        if (!words.isEmpty()) edit.put(property.entry(edit.newId(), objectOid, words));
    }

    void replace(int objectOid, int column, @Nullable String text) {
        for (ObjectComment old : edit.catalog().comments()) {
            if (old.objectOid() == objectOid && old.column() == column) edit.remove(old.oid());
        }
        if (text != null && !text.isEmpty())
            edit.put(new ObjectComment(edit.newId(), objectOid, column, text));
    }
}
