package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.request.RequestLimits;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.RowMarkers;
import io.capstan.sql.layout.ShortenedKeys;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.Domains;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Applies the rules that concern one row alone, during one statement: defaults, generated columns,
/// NOT NULL, CHECK, and the limits of keys and values.
public final class RowRules {
    private final WritableTable table;
    private final List<TableColumn> columns;
    private final WriteContext context;
    private final Execution execution;
    private final List<Integer> sets;
    private int allowedSequenceOid;

    public RowRules(WritableTable table, WriteContext context) {
        this.table = table;
        this.columns = table.definition().columns();
        this.context = context;
        this.sets =
                table.definition().hasCells()
                        ? MergedColumns.of(table.definition()).sets()
                        : List.of();
        this.execution = table.start(context);
    }

    /// A row in which every value is [RowMarkers#DEFAULT].
    public @Nullable Object[] newRow() {
        @Nullable Object[] row = new Object[table.stored().width()];
        Arrays.fill(row, RowMarkers.DEFAULT);
        return row;
    }

    /// Replaces every [RowMarkers#DEFAULT] in the row, and computes its generated columns.
    public void complete(@Nullable Object[] row) {
        applyDefaults(row);
        generate(row);
    }

    void applyDefaults(@Nullable Object[] row) {
        for (int i = 0; i < row.length; i++) applyDefault(row, i);
    }

    void applyDefault(@Nullable Object[] row, int position) {
        if (RowMarkers.DEFAULT.equals(row[position]))
            row[position] =
                    position < columns.size()
                            ? defaultValue(position, row)
                            : position == columns.size()
                                    ? null
                                    : context.newRowId(table.definition());
    }

    /// BEFORE triggers see no values in generated columns.
    void clearGenerated(@Nullable Object[] row) {
        for (int position : table.generated) row[position] = null;
    }

    void generate(@Nullable Object[] row) {
        encoder().setVersion(row);
        for (int set : sets) sortMembers(row, table.definition().position(set));
        for (int position : table.generated) row[position] = evaluateDefault(position, row);
    }

    /// RETURNING and the rest of the transaction see a set as it is stored.
    private void sortMembers(@Nullable Object[] row, int position) {
        if (row[position] != null)
            row[position] =
                    ArrayValue.of(
                            new ArrayList<@Nullable Object>(
                                    RowCells.members(columns.get(position), row[position])
                                            .values()));
    }

    private @Nullable Object defaultValue(int position, @Nullable Object[] row) {
        TableColumn column = columns.get(position);
        return switch (column.defaultValue()) {
            case ColumnDefault.Generated _ -> null;
            case ColumnDefault.None _ ->
                    table.defaultOf(position) == null
                            ? Domains.<@Nullable Object>check(
                                    column.type(), null, context.functions())
                            : evaluateDefault(position, row);
            case ColumnDefault.Identity identity -> nextValue(identity.sequenceOid(), column);
            case ColumnDefault.Value value ->
                    value.sequenceOid() == 0
                            ? evaluateDefault(position, row)
                            : nextAllowedValue(value.sequenceOid(), column);
        };
    }

    private @Nullable Object evaluateDefault(int position, @Nullable Object[] row) {
        return Objects.requireNonNull(table.defaultOf(position)).evaluate(execution, row);
    }

    private @Nullable Object nextAllowedValue(int sequenceOid, TableColumn column) {
        if (sequenceOid != allowedSequenceOid)
            context.requireDrawing(table.definition(), sequenceOid);
        allowedSequenceOid = sequenceOid;
        return nextValue(sequenceOid, column);
    }

    private @Nullable Object nextValue(int sequenceOid, TableColumn column) {
        long value = context.nextValue(sequenceOid);
        return Casts.find(SqlType.INT8, column.type(), CastContext.ASSIGNMENT)
                .orElseThrow()
                .apply(value, context.functions());
    }

    public void validate(@Nullable Object[] row) {
        for (int i : table.checkedForNull) {
            if (row[i] != null) continue;
            // No cast has seen a NULL that COPY or SET NULL has put there.
            if (columns.get(i).type().isDomain())
                context.functions().checkDomain(columns.get(i).type(), null);
            if (columns.get(i).notNull()) throw violations().nullValue(columns.get(i), row);
        }
        for (WritableTable.Check check : table.checks()) {
            if (violates(check, row)) throw violations().failedCheck(check.definition(), row);
        }
        if (!fitsPartition(row)) throw violations().outsidePartition(row);
    }

    /// Whether the row may be in the table, if that is a partition.
    public boolean fitsPartition(@Nullable Object[] row) {
        return table.partitionConstraint().holds(row, execution);
    }

    boolean violates(WritableTable.Check check, @Nullable Object[] row) {
        return Objects.equals(check.condition().evaluate(execution, row), false);
    }

    KeyedRow keyed(@Nullable Object[] row) {
        Bytes key = table.stored().keyOf(row);
        if (key.isEmpty()) {
            validate(row);
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "the key of a key-value table must not be empty");
        }
        if (ShortenedKeys.isLong(key))
            requireStorable(
                    table.definition().storage().isKeyValueTable()
                            ? key
                            : table.stored().wholeKeyOf(row),
                    table.definition().primaryKey().orElseThrow());
        return keyed(row, key);
    }

    /// For a row whose key is known and valid.
    KeyedRow keyed(@Nullable Object[] row, Bytes key) {
        if (table.indexes().isEmpty()) return new KeyedRow(row, key, List.of());
        List<BoundIndex.Entry> entries = new ArrayList<>();
        for (BoundIndex index : table.indexes())
            if (index.definition().isMaintained()) addEntries(index, row, key, entries);
        return new KeyedRow(row, key, entries);
    }

    void addEntries(
            BoundIndex index, @Nullable Object[] row, Bytes key, List<BoundIndex.Entry> entries) {
        for (BoundIndex.Entry entry : index.entries(execution, row, key)) {
            if (ShortenedKeys.isLong(entry.key())) requireStorable(entry, row);
            entries.add(entry);
        }
    }

    private void requireStorable(BoundIndex.Entry entry, @Nullable Object[] row) {
        IndexDefinition index = entry.index().definition();
        if (entry.key().length() > RequestLimits.MAX_KEY_BYTES)
            throw keyTooLong(entry.key(), index);
        if (index.method().isInverted()) return;
        Bytes values = entry.index().format().wholeKey(entry.index().values(execution, row));
        Bytes whole = entry.unique() ? values : values.concat(entry.value());
        // The checks of constraints find their entries by a prefix.
        if ((index.isHidden() || index.isCheckedLater())
                && !entry.key().startsWith(ShortenedKeys.shorten(values)))
            throw keyTooLong(whole, index);
        requireStorable(whole, index);
    }

    /// The other kinds of tables take their keys apart.
    private void requireStorable(Bytes wholeKey, IndexDefinition index) {
        if (wholeKey.length() <= RequestLimits.MAX_KEY_BYTES) return;
        TableStorage storage = table.definition().storage();
        if (!storage.keyspace().transactional()
                || storage.isKeyValueTable()
                || storage.isDirectory()
                || !table.definition().traits().of(index.oid()).exclusion().isEmpty()
                || !context.transaction().database().store().allows(Feature.LONG_INDEX_KEYS))
            throw keyTooLong(wholeKey, index);
    }

    /// The row's values in a secondary index, as a key that is not shortened.
    Bytes wholeKeyIn(String index, @Nullable Object[] row) {
        BoundIndex bound =
                table.indexes().stream()
                        .filter(each -> each.definition().name().equals(index))
                        .findFirst()
                        .orElseThrow();
        return bound.format().wholeKey(bound.values(execution, row));
    }

    /// The stored row, if it exists and has an index entry with this key.
    @Nullable Object @Nullable [] ownerOf(Bytes entryKey, Bytes rowKey, @Nullable Bytes stored) {
        if (stored == null) return null;
        @Nullable Object[] row = table.stored().decode(rowKey, stored, context);
        return keyed(row).entries().stream().anyMatch(entry -> entry.key().equals(entryKey))
                ? row
                : null;
    }

    RowEncoder encoder() {
        return new RowEncoder(table.stored(), context);
    }

    /// The row's key in an index, as in `(a, b)=(1, 2)`.
    String describeKey(IndexDefinition index, @Nullable Object[] row) {
        if (index.isPrimary()) return violations().describe(index.columns(), row);
        BoundIndex bound =
                table.indexes().stream()
                        .filter(found -> found.definition().equals(index))
                        .findFirst()
                        .orElseThrow();
        return violations().describe(index.parts(), bound.types(), bound.values(execution, row));
    }

    MemoryBudget memory() {
        return execution.memory();
    }

    ConstraintErrors violations() {
        return new ConstraintErrors(table.stored(), context.functions());
    }

    private static SqlException keyTooLong(Bytes key, IndexDefinition index) {
        return SqlErrors.of(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "index row size %s exceeds maximum %s for index \"%s\"",
                        key.length(),
                        RequestLimits.MAX_KEY_BYTES,
                        index.name())
                .withHint("Index a hash of the value instead, such as md5(column).");
    }
}
