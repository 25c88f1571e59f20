package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.relation.TableStatistics;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.BulkLoad;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Brings the rows of a table in line with its changed definition: fills new storage and checks new
/// constraints. The caller has excluded other writers.
public final class TableBuilder {
    private final WriteContext context;
    private final WritableTable table;
    private final RowRules rules;

    public TableBuilder(WriteContext context, TableDefinition definition) {
        this.context = context;
        this.table = context.writable(definition);
        this.rules = new RowRules(table, context);
    }

    /// Checks NOT NULL and the validated CHECK constraints for all `rows`, and writes those of
    /// their keys that belong to the empty storage `storageIds`. Returns the number of rows.
    public long fill(RowCursor rows, List<Integer> storageIds) {
        var batches = new RowBatches(rows, context.functions());
        return fill(batches, batches.isLarge(), storageIds, this::validate);
    }

    /// Fills all storage with `rows`, which are those of `old` without any value recomputed. If
    /// they are many and only their key is new, it copies their stored values instead.
    public long move(StoredTable old, RowCursor rows) {
        TableDefinition definition = table.definition();
        List<Integer> storageIds = definition.storageIds();
        var batches = new RowBatches(rows, context.functions());
        Optional<BulkLoad> target =
                batches.isLarge() && PrimaryKeyCopy.isPossible(old.definition(), definition)
                        ? context.transaction().load(definition, storageIds)
                        : Optional.empty();
        if (target.isEmpty()) return fill(batches, batches.isLarge(), storageIds, this::validate);
        context.progress()
                .beginPhase(CommandProgress.SCANNING, estimatedRows(context, old.definition()));
        TableLoad load = load(target.get(), storageIds);
        var copy = new PrimaryKeyCopy(old, table, context);
        IntPredicate isDecoded = copy.decodedColumns()::get;
        long rowCount = copy.run(load, (@Nullable Object[] row) -> validateDecoded(row, isDecoded));
        load.finish();
        context.transaction().advanceSnapshot();
        return rowCount;
    }

    /// Fills the empty storage of indexes, whatever other constraints the rows violate.
    public long rebuildIndexes(List<Integer> storageIds) {
        return fillIndexes(storageIds, true);
    }

    /// The same for new indexes. Those of a small table are written by the transaction.
    public long addIndexes(List<Integer> storageIds) {
        return fillIndexes(storageIds, false);
    }

    private long fillIndexes(List<Integer> storageIds, boolean alwaysLoads) {
        TableDefinition definition = table.definition();
        var batches = new RowBatches(table.stored().scanAll(context), context.functions());
        Optional<BulkLoad> target =
                batches.isLarge()
                                && StoredPages.existFor(definition)
                                && !storageIds.contains(definition.storage().id())
                        ? context.transaction().load(definition, storageIds)
                        : Optional.empty();
        if (target.isEmpty())
            return fill(batches, alwaysLoads || batches.isLarge(), storageIds, _ -> {});
        context.progress().beginPhase(CommandProgress.SCANNING, estimatedRows(context, definition));
        TableLoad load = load(target.get(), storageIds);
        long rowCount = new IndexFill(table, rules, context, load, storageIds).run();
        load.finish();
        context.transaction().advanceSnapshot();
        return rowCount;
    }

    private long fill(
            RowBatches batches,
            boolean large,
            List<Integer> storageIds,
            Consumer<@Nullable Object[]> check) {
        Optional<TableLoad> load =
                large
                        ? context.transaction()
                                .load(table.definition(), storageIds)
                                .map(target -> load(target, storageIds))
                        : Optional.empty();
        context.progress()
                .beginPhase(
                        CommandProgress.SCANNING,
                        batches.isLarge() ? estimatedRows(context, table.definition()) : 0);
        batches.forEach(batch -> {
            context.progress().advance(batch.size());
            batch.forEach(check);
            if (load.isPresent()) load.get().add(batch);
            else if (!storageIds.isEmpty()) write(batch, storageIds);
        });
        load.ifPresent(TableLoad::finish);
        context.transaction().advanceSnapshot();
        return batches.rowCount();
    }

    /// For the progress of a scan; 0 if the table has no statistics.
    public static long estimatedRows(WriteContext context, TableDefinition table) {
        TableStatistics known = context.statistics().of(table);
        return known.analyzedMicros() == 0 ? 0 : known.rows();
    }

    private TableLoad load(BulkLoad target, List<Integer> storageIds) {
        return new TableLoad(
                table, rules, context, target, storageIds, rules.violations()::existingDuplicate);
    }

    private void write(List<@Nullable Object[]> batch, List<Integer> storageIds) {
        var buffer = new WriteBuffer(context, table.definition(), storageIds);
        boolean writesRows = storageIds.contains(table.definition().storage().id());
        List<IndexDefinition> unique =
                table.definition().indexes().stream()
                        .filter(index ->
                                index.isPrimary()
                                        ? writesRows
                                        : index.isUnique()
                                                && storageIds.contains(index.storageId()))
                        .toList();
        List<KeyedRow> rows = new ArrayList<>();
        for (@Nullable Object[] row : batch) rows.add(rules.keyed(row));
        buffer.lock(rows.stream().flatMap(row -> row.uniqueKeysIn(unique).stream()).toList());
        for (KeyedRow row : rows) {
            for (IndexDefinition index : unique) requireUnique(row, index, buffer);
            if (writesRows) buffer.write(row.key(), rules.encoder().encode(row, List.of()));
            for (BoundIndex.Entry entry : row.entries()) {
                if (storageIds.contains(entry.index().definition().storageId()))
                    buffer.write(entry.key(), entry.value());
            }
        }
        buffer.flush();
    }

    private void requireUnique(KeyedRow row, IndexDefinition index, WriteBuffer buffer) {
        Bytes key = row.uniqueKeyIn(index);
        if (key != null && buffer.current(key) != null)
            throw rules.violations()
                    .existingDuplicate(index, rules.describeKey(index, row.values()));
    }

    private void validate(@Nullable Object[] row) {
        validateDecoded(row, _ -> true);
    }

    private void validateDecoded(@Nullable Object[] row, IntPredicate isDecoded) {
        List<TableColumn> columns = table.definition().columns();
        for (int i = 0; i < columns.size(); i++) {
            if (row[i] == null && columns.get(i).notNull() && isDecoded.test(i))
                throw rules.violations().existingNull(columns.get(i));
        }
        for (WritableTable.Check check : table.checks()) {
            if (check.definition().validated() && rules.violates(check, row))
                throw rules.violations().existingRowFails(check.definition());
        }
    }

    /// Checks the constraints that `old` lacks against what its rows have in the columns that it
    /// lacks.
    public void validateMissingValues(TableDefinition old) {
        @Nullable Object[] row = new Object[table.stored().width()];
        for (int i = 0; i < row.length; i++) row[i] = table.stored().missingValue(i);
        for (WritableTable.Check check : table.checks())
            if (check.definition().validated()
                    && !old.checks().contains(check.definition())
                    && rules.violates(check, row))
                throw rules.violations()
                        .existingRowFails(check.definition())
                        .withHint(
                                "The new column's default fails the check, and any node may have rows. Give the column another default, or add the check in a later transaction.");
    }

    /// Checks that every row has its parent. Writers of the parent are excluded too.
    public void validateForeignKey(ForeignKey key) {
        var link = new TableLink(context.names().catalog(), table.definition(), key);
        new RowBatches(table.stored().scanAll(context), context.functions())
                .forEach(batch ->
                        link.<@Nullable Object[]>byHolder(batch, row -> row, context)
                                .forEach(this::requireParents));
    }

    /// Whether all rows may be in the table, which is a partition.
    public boolean fitsPartition() {
        RowCursor rows = table.stored().scanAll(context);
        for (var row = rows.next(); row != null; row = rows.next()) {
            context.functions().checkInterrupt();
            if (!rules.fitsPartition(row)) return false;
        }
        return true;
    }

    private void requireParents(TableLink link, List<@Nullable Object[]> children) {
        Map<Bytes, @Nullable Object[]> keys = new LinkedHashMap<>();
        for (@Nullable Object[] child : children) {
            @Nullable Object[] key = link.keyOfChild(child);
            if (link.needsParent(key, context)) keys.put(link.parentEntry(key), key);
        }
        Iterator<@Nullable Bytes> parents =
                context.transaction()
                        .rows(link.holder())
                        .getAll(List.copyOf(keys.keySet()))
                        .iterator();
        for (@Nullable Object[] key : keys.values()) {
            if (parents.next() == null) throw link.missingParent(key, context);
        }
    }
}
