package io.capstan.sql.ddl;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.EnumDefinition;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TypeDdl;
import io.capstan.sql.type.EnumType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Creates enums, and adds and renames their labels. No stored row changes; see [EnumType].
record Enums(SchemaEdit edit) {
    /// With the longest labels, the catalog entry stays far below the limit of a value.
    private static final int MAX_LABELS = 10_000;

    void create(TypeDdl.CreateEnum create) {
        int schemaOid = new TypeStatements(edit).schemaFor(create.name());
        var type =
                new EnumDefinition(
                        edit.newId(), edit.newId(), schemaOid, create.name().name(), List.of());
        Set<String> seen = new TreeSet<>();
        List<EnumType.Label> labels = new ArrayList<>();
        for (String text : create.labels()) {
            if (!seen.add(text))
                throw new SqlException(
                        SqlState.UNIQUE_VIOLATION,
                        "duplicate key value violates unique constraint \"pg_enum_typid_label_index\"");
            insert(labels, labels.size(), text);
        }
        edit.put(type.with(labels));
    }

    void add(TypeDdl.AddLabel add) {
        EnumDefinition type = require(add.name());
        if (indexOf(type, add.label()) >= 0) {
            edit.failUnless(add.ifNotExists(), duplicate(add.label()));
            return;
        }
        List<EnumType.Label> labels = new ArrayList<>(type.labels());
        insert(
                labels,
                add.neighbor() == null
                        ? labels.size()
                        : requireIndexOf(type, add.neighbor()) + (add.before() ? 0 : 1),
                add.label());
        edit.put(type.with(labels));
    }

    void rename(TypeDdl.RenameLabel rename) {
        EnumDefinition type = require(rename.name());
        requireShort(rename.newLabel());
        int index = requireIndexOf(type, rename.label());
        if (indexOf(type, rename.newLabel()) >= 0) throw duplicate(rename.newLabel());
        List<EnumType.Label> labels = new ArrayList<>(type.labels());
        EnumType.Label old = labels.get(index);
        labels.set(
                index,
                new EnumType.Label(old.oid(), rename.newLabel(), old.key(), old.sortOrder()));
        edit.put(type.with(labels));
    }

    private void insert(List<EnumType.Label> labels, int index, String text) {
        requireShort(text);
        if (labels.size() >= MAX_LABELS)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "an enum can have at most %s labels",
                    MAX_LABELS);
        Bytes key =
                EnumType.keyBetween(
                        index == 0 ? null : labels.get(index - 1).key(),
                        index == labels.size() ? null : labels.get(index).key());
        labels.add(index, new EnumType.Label(edit.newId(), text, key, sortOrderAt(labels, index)));
    }

    /// Numbers the labels anew if no `float` lies between the neighbors.
    private static float sortOrderAt(List<EnumType.Label> labels, int index) {
        if (index == labels.size()) return index == 0 ? 1 : labels.getLast().sortOrder() + 1;
        float upper = labels.get(index).sortOrder();
        if (index == 0) return upper - 1;
        float lower = labels.get(index - 1).sortOrder();
        float middle = (lower + upper) / 2;
        if (lower < middle && middle < upper) return middle;
        for (int i = 0; i < labels.size(); i++) {
            EnumType.Label old = labels.get(i);
            labels.set(i, new EnumType.Label(old.oid(), old.text(), old.key(), i + 1f));
        }
        return index + 0.5f;
    }

    private EnumDefinition require(QualifiedName name) {
        return new TypeStatements(edit).require(name, EnumDefinition.class, "an enum");
    }

    private static void requireShort(String label) {
        if (Bytes.utf8(label).length() > Identifiers.MAX_BYTES)
            throw SqlErrors.of(SqlState.INVALID_NAME, "invalid enum label \"%s\"", label)
                    .withDetail("Labels must be " + Identifiers.MAX_BYTES + " bytes or less.");
    }

    private static int indexOf(EnumDefinition type, String label) {
        return type.labels().stream().map(EnumType.Label::text).toList().indexOf(label);
    }

    private static int requireIndexOf(EnumDefinition type, String label) {
        int index = indexOf(type, label);
        if (index >= 0) return index;
        throw SqlErrors.of(
                SqlState.INVALID_PARAMETER_VALUE, "\"%s\" is not an existing enum label", label);
    }

    private static SqlException duplicate(String label) {
        return SqlErrors.of(SqlState.DUPLICATE_OBJECT, "enum label \"%s\" already exists", label);
    }
}
