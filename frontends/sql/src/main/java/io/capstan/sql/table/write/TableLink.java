package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.table.KeyFormat;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.type.ValueEncoding;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A foreign key with both its tables, and the two indexes that enforce it. A "key" here is the
/// values of its columns, in the order of the foreign key.
final class TableLink {
    private final ForeignKey key;
    private final TableDefinition child;
    private final TableDefinition parent;
    private final KeyFormat childIndex;
    private final KeyFormat parentIndex;

    TableLink(SqlCatalog catalog, TableDefinition child, ForeignKey key) {
        this.key = key;
        this.child = child;
        this.parent = catalog.table(key.parentOid());
        childIndex =
                find(
                        child,
                        index ->
                                index.kind() == IndexDefinition.Kind.REFERENCING
                                        && index.columns().equals(key.columns()));
        boolean toPrimaryKey =
                parent.primaryKey()
                        .filter(index -> index.oid() == key.parentIndexOid())
                        .isPresent();
        parentIndex =
                find(
                        parent,
                        index ->
                                toPrimaryKey
                                        ? index.kind() == IndexDefinition.Kind.REFERENCED
                                        : index.oid() == key.parentIndexOid());
    }

    /// A deferrable key, as a link of its table to itself: each row is the only child of its key.
    /// So its checks wait, and follow SET CONSTRAINTS, in the same way as those of foreign keys.
    TableLink(TableDefinition table, IndexDefinition index) {
        ForeignKey.Timing timing =
                table.traits().of(index.oid()).initiallyDeferred()
                        ? ForeignKey.Timing.INITIALLY_DEFERRED
                        : ForeignKey.Timing.INITIALLY_IMMEDIATE;
        key =
                new ForeignKey(
                        index.constraintOid(),
                        index.name(),
                        index.columns(),
                        table.oid(),
                        index.oid(),
                        index.columns(),
                        ForeignKey.Action.NO_ACTION,
                        ForeignKey.Action.NO_ACTION,
                        false,
                        timing,
                        true);
        child = table;
        parent = table;
        childIndex = KeyFormat.of(table, index);
        parentIndex = childIndex;
    }

    IndexDefinition deferrableIndex() {
        return child.allIndexes().stream()
                .filter(index -> index.oid() == key.parentIndexOid())
                .findFirst()
                .orElseThrow();
    }

    private static KeyFormat find(TableDefinition table, Predicate<IndexDefinition> wanted) {
        return KeyFormat.of(
                table, table.allIndexes().stream().filter(wanted).findFirst().orElseThrow());
    }

    ForeignKey key() {
        return key;
    }

    TableDefinition child() {
        return child;
    }

    TableDefinition parent() {
        return parent;
    }

    @Nullable Object[] keyOfChild(@Nullable Object[] row) {
        return valuesOf(child, key.columns(), row);
    }

    @Nullable Object[] keyOfParent(@Nullable Object[] row) {
        return valuesOf(parent, key.parentColumns(), row);
    }

    /// The entry that exists for as long as a parent has this key.
    Bytes parentEntry(@Nullable Object[] values) {
        @Nullable Object[] ordered = new Object[values.length];
        for (int i = 0; i < ordered.length; i++)
            ordered[i] = values[key.parentColumns().indexOf(parentIndex.parts().get(i).column())];
        return parentIndex.key(ordered);
    }

    boolean isSameKey(@Nullable Object[] one, @Nullable Object[] other) {
        return parentEntry(one).equals(parentEntry(other));
    }

    /// Whether two keys of the parent are also spelled alike, which `8.5` and `8.50` are not.
    boolean isIdenticalKey(@Nullable Object[] one, @Nullable Object[] other) {
        return spelling(one).equals(spelling(other));
    }

    private Bytes spelling(@Nullable Object[] values) {
        var out = new WireWriter();
        for (int i = 0; i < values.length; i++)
            ValueEncoding.write(out, parent.column(key.parentColumns().get(i)).type(), values[i]);
        return out.take();
    }

    /// The entries of the children that have this key.
    KvScan childEntries(@Nullable Object[] values, int expectedRows) {
        return KeyFormat.Span.ofPrefix(childIndex.key(values)).scan(child, expectedRows);
    }

    /// Whether a child with this key needs a parent. Throws if MATCH FULL forbids the key.
    boolean needsParent(@Nullable Object[] values, WriteContext context) {
        if (!hasNull(values)) return true;
        if (key.matchFull() && Arrays.stream(values).anyMatch(Objects::nonNull))
            throw missingParent(values, context);
        return false;
    }

    SqlException missingParent(@Nullable Object[] values, WriteContext context) {
        return violations(child, context).missingParent(this, values);
    }

    SqlException stillReferenced(@Nullable Object[] values, WriteContext context) {
        return violations(child, context)
                .stillReferenced(
                        this,
                        violations(parent, context).describeValues(key.parentColumns(), values));
    }

    static boolean hasNull(@Nullable Object[] values) {
        return Arrays.asList(values).contains(null);
    }

    static @Nullable Object[] valuesOf(
            TableDefinition table, List<Integer> columns, @Nullable Object[] row) {
        @Nullable Object[] values = new Object[columns.size()];
        for (int i = 0; i < values.length; i++) values[i] = row[table.position(columns.get(i))];
        return values;
    }

    private static ConstraintErrors violations(TableDefinition table, WriteContext context) {
        return new ConstraintErrors(
                new StoredTable(context.names().catalog().schema(table.schemaOid()).name(), table),
                context.functions());
    }
}
