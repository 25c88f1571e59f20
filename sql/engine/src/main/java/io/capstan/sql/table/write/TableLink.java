package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.partition.PartitionMap;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.PartitionKey;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.table.KeyFormat;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A foreign key with both its tables, and the two indexes that enforce it. A "key" here is the
/// values of its columns, in the order of the foreign key.
final class TableLink {
    private final ForeignKey key;
    private final TableDefinition child;
    private final TableDefinition parent;
    private final SqlCatalog catalog;

    /// The table that has the parents' rows and entries: the parent, or one of its partitions.
    private final TableDefinition holder;

    private final List<Integer> holderColumns;
    private final Map<Integer, TableLink> partitions = new LinkedHashMap<>();
    private final KeyFormat childIndex;
    private final KeyFormat parentIndex;
    private final KeyConversion conversion;

    TableLink(SqlCatalog catalog, TableDefinition child, ForeignKey key) {
        this(catalog, child, key, catalog.table(key.parentOid()));
    }

    private TableLink(
            SqlCatalog catalog, TableDefinition child, ForeignKey key, TableDefinition holder) {
        this.catalog = catalog;
        this.holder = holder;
        this.key = key;
        this.child = child;
        this.parent = catalog.table(key.parentOid());
        conversion = KeyConversion.of(child, key, parent);
        childIndex =
                find(
                        child,
                        index ->
                                index.kind() == IndexDefinition.Kind.REFERENCING
                                        && index.columns().equals(key.columns()));
        holderColumns =
                key.parentColumns().stream()
                        .map(number ->
                                holder.column(catalog.table(key.parentOid()).column(number).name())
                                        .orElseThrow()
                                        .number())
                        .toList();
        Predicate<IndexDefinition> referenced =
                index -> catalog.withAncestors(holder, index.oid()).contains(key.parentIndexOid());
        Predicate<IndexDefinition> copy = index -> index.kind() == IndexDefinition.Kind.REFERENCED;
        // A node that validates a new key knows no copy that comes with it, and reads the rows.
        boolean toCopy =
                holder.primaryKey().filter(referenced).isPresent()
                        && !holder.hasCells()
                        && holder.allIndexes().stream().anyMatch(copy);
        parentIndex = find(holder, toCopy ? copy : referenced);
    }

    /// The link as it concerns the rows of the parent, or of one of its partitions.
    TableLink in(TableDefinition table) {
        return table.oid() == holder.oid()
                ? this
                : partitions.computeIfAbsent(
                        table.oid(), _ -> new TableLink(catalog, child, key, table));
    }

    /// The link to the partition that would have a parent with this key. A unique key includes all
    /// columns that choose it. Without such a partition, the entry is sought where none ever is.
    TableLink holding(@Nullable Object[] values, WriteContext context) {
        TableDefinition table = holder;
        for (PartitionKey partitionKey = table.traits().key();
                partitionKey != null;
                partitionKey = table.traits().key()) {
            List<@Nullable Object> ordered = new ArrayList<>();
            for (IndexDefinition.Part part : partitionKey.parts())
                ordered.add(
                        values[
                                key.parentColumns()
                                        .indexOf(
                                                parent.column(table.column(part.column()).name())
                                                        .orElseThrow()
                                                        .number())]);
            PartitionMap map = context.names().partitions(table);
            int found = map.find(ordered);
            if (found < 0) return this;
            table = map.partitions().get(found);
        }
        return table.oid() == holder.oid()
                ? this
                : (catalog.equals(context.names().catalog())
                                ? this
                                : new TableLink(context.names().catalog(), child, key))
                        .in(table);
    }

    /// Groups child rows by the link to the partition of their parents.
    <T> Map<TableLink, List<T>> byHolder(
            List<T> rows, Function<T, @Nullable Object[]> values, WriteContext context) {
        Map<TableLink, List<T>> groups = new LinkedHashMap<>();
        for (T row : rows)
            groups.computeIfAbsent(
                            holding(keyOfChild(values.apply(row)), context), _ -> new ArrayList<>())
                    .add(row);
        return groups;
    }

    IndexDefinition referencedIndex() {
        return holder.indexes().stream()
                .filter(index ->
                        catalog.withAncestors(holder, index.oid()).contains(key.parentIndexOid()))
                .findFirst()
                .orElseThrow();
    }

    TableDefinition holder() {
        return holder;
    }

    /// A deferrable key, as a link of its table to itself: each row is the only child of its key.
    /// So its checks wait, and follow SET CONSTRAINTS, in the same way as those of foreign keys.
    TableLink(SqlCatalog catalog, TableDefinition table, IndexDefinition index) {
        this(catalog, table, index, KeyFormat.of(table, index));
    }

    /// The same for an index that may have expressions, as that of an exclusion constraint.
    TableLink(SqlCatalog catalog, TableDefinition table, IndexDefinition index, KeyFormat format) {
        this.catalog = catalog;
        holder = table;
        holderColumns = index.columns();
        ForeignKey.Timing timing =
                table.traits().of(index.oid()).initiallyDeferred()
                        ? ForeignKey.Timing.INITIALLY_DEFERRED
                        : index.isDeferrable()
                                ? ForeignKey.Timing.INITIALLY_IMMEDIATE
                                : ForeignKey.Timing.NOT_DEFERRABLE;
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
        childIndex = format;
        conversion = KeyConversion.NONE;
        parentIndex = childIndex;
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
        return conversion.toParent(valuesOf(child, key.columns(), row));
    }

    @Nullable Object[] keyOfParent(@Nullable Object[] row) {
        return valuesOf(holder, holderColumns, row);
    }

    /// The entry that exists for as long as a parent has this key.
    Bytes parentEntry(@Nullable Object[] values) {
        @Nullable Object[] ordered = new Object[values.length];
        for (int i = 0; i < ordered.length; i++)
            ordered[i] = values[holderColumns.indexOf(parentIndex.parts().get(i).column())];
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

    /// With what the entries of the children that have this key begin; empty if no child can have
    /// it.
    Optional<Bytes> childPrefix(@Nullable Object[] values) {
        @Nullable Object[] own = conversion.toChild(values);
        return own == null ? Optional.empty() : Optional.of(childIndex.key(own));
    }

    /// The entries of the children that have this key.
    KvScan childEntries(@Nullable Object[] values, int expectedRows) {
        @Nullable Object[] own = conversion.toChild(values);
        if (own != null)
            return KeyFormat.Span.ofPrefix(childIndex.key(own)).scan(child, expectedRows);
        // No entry consists of the prefix alone.
        Bytes prefix = childIndex.key(new Object[0]);
        return new KeyFormat.Span(prefix, prefix.concat(Bytes.copyOf(new byte[1])))
                .scan(child, expectedRows);
    }

    /// Whether a child with this key needs a parent. Throws if MATCH FULL forbids the key.
    boolean needsParent(@Nullable Object[] values, WriteContext context) {
        if (!hasNull(values)) return true;
        if (key.matchFull() && Arrays.stream(values).anyMatch(Objects::nonNull))
            throw missingParent(values, context);
        return false;
    }

    SqlException missingParent(@Nullable Object[] values, WriteContext context) {
        return violations(child, context)
                .missingParent(this, Objects.requireNonNull(conversion.toChild(values)));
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
        for (int i = 0; i < values.length; i++)
            values[i] = LargeValue.load(row[table.position(columns.get(i))]);
        return values;
    }

    private static ConstraintErrors violations(TableDefinition table, WriteContext context) {
        return new ConstraintErrors(
                new StoredTable(context.names().catalog().schema(table.schemaOid()).name(), table),
                context.functions());
    }
}
