package io.capstan.sql.ddl;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Column;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.PartTraits;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.TableConstraint;
import io.capstan.sql.table.write.KeyConversion;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks a foreign key as written, and resolves its names.
record ForeignKeys(SchemaEdit edit) {
    TableDefinition addTo(
            TableDefinition child,
            TableConstraint.ForeignKey written,
            String name,
            boolean validated) {
        TableDefinition parent = edit.requireTable(written.referencedTable());
        if (Stream.of(child, parent)
                .anyMatch(
                        table -> !table.hasCells() && !table.storage().keyspace().transactional()))
            throw SqlException.unsupported("a foreign key from or to a table without isolation");
        TemporaryEdits.requireFittingParent(edit, child, parent);
        if (child.isPartitioned() && !validated)
            throw SqlErrors.of(
                            SqlState.WRONG_OBJECT_TYPE,
                            "cannot add NOT VALID foreign key on partitioned table \"%s\" referencing relation \"%s\"",
                            child.name(),
                            parent.name())
                    .withDetail("This feature is not yet supported on partitioned tables.");
        Indexes.requirePartCount(written.columns().size());
        List<Integer> columns = numbers(child, written.columns());
        AlterationChecks.requireAssignable(written, child);
        if (written.referencedColumns().stream().distinct().count()
                < written.referencedColumns().size())
            throw new SqlException(
                    SqlState.INVALID_FOREIGN_KEY,
                    "foreign key referenced-columns list must not contain duplicates");
        List<Integer> parentColumns =
                written.referencedColumns().isEmpty()
                        ? primaryKey(parent).columns()
                        : numbers(parent, written.referencedColumns());
        IndexDefinition index =
                written.referencedColumns().isEmpty()
                        ? primaryKey(parent)
                        : uniqueIndex(parent, parentColumns);
        if (!edit.catalog().isComplete(parent, index))
            throw SqlErrors.of(
                    SqlState.INVALID_FOREIGN_KEY,
                    "there is no unique constraint matching given keys for referenced table \"%s\"",
                    parent.name());
        if (columns.size() != parentColumns.size())
            throw new SqlException(
                    SqlState.INVALID_FOREIGN_KEY,
                    "number of referencing and referenced columns for foreign key disagree");
        var key =
                new ForeignKey(
                        edit.newId(),
                        name,
                        columns,
                        parent.oid(),
                        index.oid(),
                        parentColumns,
                        ForeignKey.Action.valueOf(written.onUpdate().name()),
                        ForeignKey.Action.valueOf(written.onDelete().name()),
                        written.matchFull(),
                        timing(written),
                        validated);
        requireMatchingTypes(child, key, parent);
        new AvailableTables(edit)
                .obstacle(child, key, parent)
                .ifPresent(why -> {
                    throw SqlErrors.of(
                            SqlState.FEATURE_NOT_SUPPORTED, "foreign key \"%s\" %s", name, why);
                });
        for (String column : written.setOnDelete())
            if (!columns.containsAll(numbers(child, List.of(column))))
                throw SqlErrors.of(
                        SqlState.INVALID_COLUMN_REFERENCE,
                        "column \"%s\" referenced in ON DELETE SET action must be part of foreign key",
                        column);
        return child.with(key)
                .with(
                        key.oid(),
                        PartTraits.NONE.withColumns(numbers(child, written.setOnDelete())));
    }

    void requireMatchingTypes(TableDefinition child, ForeignKey key, TableDefinition parent) {
        for (int i = 0; i < key.columns().size(); i++) {
            TableColumn from = child.column(key.columns().get(i));
            TableColumn to = parent.column(key.parentColumns().get(i));
            if (areStoredAlike(from.type(), to.type())) continue;
            if (KeyConversion.exists(from.type(), to.type()) && edit.allowsNewFormats()) continue;
            if (Casts.find(from.type(), to.type(), CastContext.IMPLICIT).isPresent()) {
                throw SqlException.unsupported(
                                "a foreign key from type "
                                        + from.type().displayName()
                                        + " to type "
                                        + to.type().displayName())
                        .withHint("Give both columns the same type.");
            }
            throw SqlErrors.of(
                            SqlState.DATATYPE_MISMATCH,
                            "foreign key constraint \"%s\" cannot be implemented",
                            key.name())
                    .withDetail(
                            SqlErrors.format(
                                    "Key columns \"%s\" and \"%s\" are of incompatible types: %s"
                                            + " and %s.",
                                    from.name(),
                                    to.name(),
                                    from.type().displayName(),
                                    to.type().displayName()));
        }
    }

    /// Whether equal values of the two types have the same bytes in keys and rows.
    static boolean areStoredAlike(SqlType one, SqlType other) {
        return one.is(other)
                || (one.isInteger() && other.isInteger())
                || (isUnpaddedText(one) && isUnpaddedText(other));
    }

    private static boolean isUnpaddedText(SqlType type) {
        return type.is(SqlType.TEXT) || type.is(SqlType.VARCHAR);
    }

    private static ForeignKey.Timing timing(TableConstraint.ForeignKey written) {
        if (written.initiallyDeferred()) return ForeignKey.Timing.INITIALLY_DEFERRED;
        return written.deferrable()
                ? ForeignKey.Timing.INITIALLY_IMMEDIATE
                : ForeignKey.Timing.NOT_DEFERRABLE;
    }

    private static List<Integer> numbers(TableDefinition table, List<String> names) {
        List<Integer> numbers = new ArrayList<>();
        for (String name : names) {
            Optional<TableColumn> column = table.column(name);
            if (column.isEmpty() && Column.isSystemName(name))
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "system columns cannot be used in foreign keys");
            if (column.isEmpty())
                throw SqlErrors.of(
                        SqlState.UNDEFINED_COLUMN,
                        "column \"%s\" referenced in foreign key constraint does not exist",
                        name);
            numbers.add(column.get().number());
        }
        return numbers;
    }

    private static IndexDefinition primaryKey(TableDefinition parent) {
        if (parent.declaredPrimaryKey().filter(IndexDefinition::isDeferrable).isPresent())
            throw deferrable("primary key", parent);
        return parent.primaryKey()
                .orElseThrow(() ->
                        SqlErrors.of(
                                SqlState.UNDEFINED_OBJECT,
                                "there is no primary key for referenced table \"%s\"",
                                parent.name()));
    }

    private static IndexDefinition uniqueIndex(TableDefinition parent, List<Integer> columns) {
        List<Integer> wanted = columns.stream().sorted().toList();
        for (IndexDefinition index : parent.indexes()) {
            if (index.isUnique()
                    && index.isValid()
                    && index.isSimple()
                    && index.columns().stream().distinct().sorted().toList().equals(wanted)
                    && index.parts().size() == wanted.size()) return index;
        }
        if (parent.indexes().stream()
                .anyMatch(index ->
                        index.isDeferrable()
                                && index.columns().stream().sorted().toList().equals(wanted)))
            throw deferrable("unique constraint", parent);
        throw SqlErrors.of(
                SqlState.INVALID_FOREIGN_KEY,
                "there is no unique constraint matching given keys for referenced table \"%s\"",
                parent.name());
    }

    private static SqlException deferrable(String kind, TableDefinition parent) {
        return SqlErrors.of(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "cannot use a deferrable %s for referenced table \"%s\"",
                kind,
                parent.name());
    }
}
