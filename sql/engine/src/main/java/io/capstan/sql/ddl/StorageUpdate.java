package io.capstan.sql.ddl;

import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.table.BatchRun;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.available.AvailableWrites;
import io.capstan.sql.table.available.StoppedTables;
import io.capstan.sql.table.available.StoredConflicts;
import io.capstan.sql.table.available.TableShares;
import io.capstan.sql.table.write.ConstraintScan;
import io.capstan.sql.table.write.DeferrableKeys;
import io.capstan.sql.table.write.DistributedBuild;
import io.capstan.sql.table.write.DistributedValidation;
import io.capstan.sql.table.write.ExclusionChecks;
import io.capstan.sql.table.write.LoadedRowIds;
import io.capstan.sql.table.write.RowRules;
import io.capstan.sql.table.write.SplitAhead;
import io.capstan.sql.table.write.TableBuilder;
import io.capstan.sql.table.write.WriteContext;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Makes the stored rows match the edited catalog: rewrites tables, builds new indexes, and checks
/// new constraints. It reads a table only after excluding its writers.
final class StorageUpdate {
    /// Asks for a rewrite of a table in which one column gets a value computed from the old row.
    record Recomputation(int tableOid, int column, ValueSource value) {}

    /// Computes a value, or [RowMarkers#DEFAULT], from a row with the table's former columns.
    interface ValueSource {
        @Nullable Object compute(@Nullable Object[] oldRow);
    }

    private final SchemaEdit edit;
    private final WriteContext context;
    private final SqlCatalog before;
    private final @Nullable Recomputation recomputation;

    StorageUpdate(SchemaEdit edit) {
        this(edit, null);
    }

    StorageUpdate(SchemaEdit edit, @Nullable Recomputation recomputation) {
        this.edit = edit;
        this.context = edit.context();
        this.before = edit.catalogOfStorage();
        this.recomputation = recomputation;
    }

    void run() {
        new InheritedParts(edit).passOnChanges(before);
        new TriggerUpkeep(edit, before).run();
        ForeignKeyIndexes.update(edit, before);
        new DirectoryTables(edit).update(before);
        new AvailableTables(edit).update(before);
        context.transaction().lockChangedTables();
        List<TableDefinition> surviving =
                before.among(TableDefinition.class, affectedOids()).stream()
                        .filter(old -> edit.catalog().entry(old.oid()).isPresent())
                        .toList();
        // Building the hidden indexes of a key counts as a use of its tables.
        Set<Integer> untouched = untouchedAround(surviving);
        for (TableDefinition old : surviving) update(old, edit.table(old.oid()));
        for (TableDefinition old : surviving)
            validateForeignKeys(old, edit.table(old.oid()), untouched);
        edit.markStorageCurrent();
    }

    /// The oids of those of the tables and their parents that are as they were committed.
    private Set<Integer> untouchedAround(List<TableDefinition> tables) {
        Set<Integer> oids = new TreeSet<>();
        for (TableDefinition table : tables)
            for (ForeignKey key : edit.table(table.oid()).foreignKeys())
                oids.addAll(List.of(table.oid(), key.parentOid()));
        Set<Integer> untouched = new TreeSet<>();
        for (TableDefinition table : before.among(TableDefinition.class, oids))
            if (context.transaction().schema().isUntouched(table)) untouched.add(table.oid());
        return untouched;
    }

    private Set<Integer> affectedOids() {
        Set<Integer> oids = new TreeSet<>(edit.catalog().changesSince(before).oids());
        for (TableDefinition child : edit.tablesChangedSince(before))
            for (ForeignKey key : child.foreignKeys())
                if (beginsToMark(child, key)) oids.add(key.parentOid());
        if (recomputation == null) return oids;
        oids.add(recomputation.tableOid());
        for (SqlCatalog.Reference reference : edit.catalog().referencesTo(recomputation.tableOid()))
            oids.add(reference.child().oid());
        return oids;
    }

    /// Whether the deletions of an available parent must write marks from now on.
    private boolean beginsToMark(TableDefinition child, ForeignKey key) {
        TableDefinition parent = edit.table(key.parentOid());
        return parent.hasCells()
                && CellConstraints.marksParents(child, key, parent)
                && before.object(TableDefinition.class, child.oid()).stream()
                        .noneMatch(old ->
                                old.foreignKeys().stream()
                                        .anyMatch(known ->
                                                known.oid() == key.oid()
                                                        && CellConstraints.marksParents(
                                                                old, known, parent)));
    }

    /// Only a copy ends the transactions that delete its rows without knowing the key.
    private boolean mustEndDeletions(TableDefinition parent) {
        return parent.hasCells()
                && edit.catalog().referencesTo(parent.oid()).stream()
                        .anyMatch(from -> beginsToMark(from.child(), from.key()))
                && AvailableWrites.of(context.transaction()).stopped().isPublished(parent);
    }

    private void update(TableDefinition old, TableDefinition table) {
        if (!fieldsOf(old).equals(fieldsOf(table))) requireWholeRowsToFit(table);
        boolean sameKey =
                old.primaryKey()
                                .map(IndexDefinition::oid)
                                .equals(table.primaryKey().map(IndexDefinition::oid))
                        && (table.primaryKey().isEmpty() || old.buckets() == table.buckets());
        boolean moved = !old.storage().keyspace().equals(table.storage().keyspace());
        boolean changesRows =
                moved
                        || TypeRules.changesKeys(old, table)
                        || changesIndexedWholeRow(old, table)
                        || mustEndDeletions(old)
                        || (table.hasCells()
                                && CellConstraints.of(table).exceed(CellConstraints.of(old)))
                        || (recomputation != null && recomputation.tableOid() == table.oid());
        boolean isRewritten = !sameKey || changesRows;
        if (old.hasCells() && !moved && copiesAvailableTable(old, table, isRewritten)) return;
        if (isRewritten) {
            edit.change().excludeReaders(old);
            edit.change().excludeWriters(old);
            if (changesRows || isEmpty(table) || !LoadedRowIds.areKeysOf(old, table, context))
                rewrite(old, edit.withNewStorage(table));
            else updateInPlace(old.with(old.columns().getFirst().withNotNull(true)), table);
        } else if (!old.equals(table)) updateInPlace(old, table);
    }

    /// A table that inherits a check on whole rows must keep its parent's columns, or its dump
    /// could not be restored.
    private void requireWholeRowsToFit(TableDefinition table) {
        new TableExpressions(edit, table).requireRowsToFit(table);
        for (TableDefinition parent :
                edit.catalog().among(TableDefinition.class, table.traits().parentOids()))
            for (CheckConstraint check : parent.checks())
                if (check.condition().hasWholeRow()
                        && table.checks().stream()
                                .anyMatch(own -> own.name().equals(check.name()))) {
                    var _ = new TableCopy(edit, parent, table.oid()).map(check.condition());
                }
    }

    /// The stored entries of such an index would no longer be those that its rows give.
    private static boolean changesIndexedWholeRow(TableDefinition old, TableDefinition table) {
        return table.indexes().stream().anyMatch(IndexDefinition::readsWholeRow)
                && !fieldsOf(old).equals(fieldsOf(table));
    }

    private static List<SqlType.Field> fieldsOf(TableDefinition table) {
        return table.columns().stream()
                .map(column -> new SqlType.Field(column.name(), column.type()))
                .toList();
    }

    /// For a table that keeps the storage of its rows.
    private void updateInPlace(TableDefinition old, TableDefinition table) {
        List<Integer> newIndexes = new ArrayList<>(table.storageIds());
        newIndexes.removeAll(old.storageIds());
        if (table.hasCells()) {
            new AvailableTables(edit).fill(table, newIndexes);
            newIndexes.clear();
        }
        if (newIndexes.isEmpty() && !hasNewNotNull(old, table) && !hasNewCheck(old, table)) return;
        if (isEmpty(table)) return;
        new VectorIndexes(edit).chooseCentres(table, newIndexes);
        if (edit.change().keepsWriters(table.oid())) {
            if (isFilledLater(table, newIndexes)) return;
            edit.asOwnerOf(
                    table, () -> new TableBuilder(context, table).rebuildIndexes(newIndexes));
            return;
        }
        if (table.hasCells()
                && !edit.change().hasCreated(table.storage().id())
                && constrainsOnlyNewColumns(old, table)) {
            edit.asOwnerOf(
                    table, () -> new TableBuilder(context, table).validateMissingValues(old));
            return;
        }
        edit.change().excludeWriters(old);
        edit.asOwnerOf(table, () -> checkAndIndex(old, table, newIndexes));
    }

    /// No writer maintains such an index yet, and a [ResumableBuild] fills it.
    private static boolean isFilledLater(TableDefinition table, List<Integer> newIndexes) {
        return table.allIndexes().stream()
                .anyMatch(index -> newIndexes.contains(index.storageId()) && !index.isMaintained());
    }

    private void checkAndIndex(
            TableDefinition old, TableDefinition table, List<Integer> newIndexes) {
        List<TableColumn> notNull = newNotNull(old, table);
        List<CheckConstraint> checks = newChecks(old, table);
        StoredTable stored = context.writable(table).stored();
        if (newIndexes.isEmpty()
                && stored.acceptsPrograms()
                && notNull.stream().allMatch(ConstraintScan::canCheck)) {
            validate(
                    table,
                    () -> {
                        if (!notNull.isEmpty()
                                || checks.size() != 1
                                || !DistributedValidation.tryCheck(
                                        context, old, table, checks.getFirst()))
                            new ConstraintScan(context, table).run(notNull, checks);
                    });
            return;
        }
        fill(
                table,
                newIndexes,
                builder -> {
                    if (!notNull.isEmpty() || !checks.isEmpty())
                        return builder.fill(stored.scanAll(context), newIndexes);
                    return DistributedBuild.tryFill(context, old, table, newIndexes)
                            ? 0
                            : builder.addIndexes(newIndexes);
                });
    }

    private void validate(TableDefinition table, Runnable work) {
        context.progress()
                .showValidation(table.oid(), TableBuilder.estimatedRows(context, table), work);
    }

    /// Gives an available table a new keyspace, so that its open transactions fail.
    void copy(TableDefinition table) {
        var _ = copiesAvailableTable(table, table, true);
        edit.markStorageCurrent();
    }

    /// Returns whether it has copied the table, which also checks its rows.
    private boolean copiesAvailableTable(
            TableDefinition old, TableDefinition table, boolean isRewritten) {
        StoppedTables stopped = AvailableWrites.of(context.transaction()).stopped();
        if (!stopped.isPublished(old)) return false;
        boolean isChecked =
                (hasNewNotNull(old, table) || hasNewCheck(old, table))
                        && !constrainsOnlyNewColumns(old, table);
        boolean awaitsDrop =
                stopped.waitsForWritersOf(old)
                        && old.columns().stream()
                                .anyMatch(column -> table.position(column.number()) < 0);
        // The transaction may have carried the column's values elsewhere, so no write to it may
        // follow.
        if (!isRewritten
                && !isChecked
                && !(awaitsDrop && context.transaction().schema().hasUsed(old))) {
            if (awaitsDrop) stopped.awaitAllNodes(old);
            return false;
        }
        CellConstraints.of(old).requireChecked();
        TableDefinition copy = new AvailableTables(edit).withNewKeyspace(table);
        var _ = new TableShares(edit.database(), old).requireNoneFrozen(before);
        rewrite(old, copy);
        long incomplete = new StoredConflicts(edit.database(), old).copyTo(copy);
        if (incomplete > 0)
            edit.notice(
                    Notice.warning(
                            SqlState.WARNING,
                            "table \""
                                    + table.name()
                                    + "\": the values of "
                                    + incomplete
                                    + " conflicts are not kept, because the type of their column or key changes"));
        return true;
    }

    private boolean isEmpty(TableDefinition table) {
        return context.transaction().schema().isNewAndEmpty(table);
    }

    /// A rewrite shows its progress like an index build.
    private void fill(
            TableDefinition table, List<Integer> storageIds, ToLongFunction<TableBuilder> filler) {
        Supplier<Long> work = () -> filler.applyAsLong(new TableBuilder(context, table));
        var _ =
                storageIds.isEmpty()
                        ? work.get()
                        : context.progress().show("CREATE INDEX", table.oid(), 0, work);
        DeferrableKeys.validate(context, table, storageIds);
        ExclusionChecks.validate(context, table, storageIds);
    }

    /// Whether the new constraints concern only new columns, which have one value in all earlier
    /// rows.
    private static boolean constrainsOnlyNewColumns(TableDefinition old, TableDefinition table) {
        return !hasNewNotNull(old, table)
                && table.checks().stream()
                        .filter(check -> !old.checks().contains(check))
                        .noneMatch(check ->
                                old.columns().stream()
                                        .map(TableColumn::number)
                                        .anyMatch(check.condition()::reads));
    }

    private static boolean hasNewNotNull(TableDefinition old, TableDefinition table) {
        return !newNotNull(old, table).isEmpty();
    }

    private static List<TableColumn> newNotNull(TableDefinition old, TableDefinition table) {
        return table.columns().stream()
                .filter(TableColumn::notNull)
                .filter(column ->
                        old.position(column.number()) < 0
                                ? column.missingValue() == null
                                : !old.column(column.number()).notNull())
                .toList();
    }

    private static boolean hasNewCheck(TableDefinition old, TableDefinition table) {
        return !newChecks(old, table).isEmpty();
    }

    private static List<CheckConstraint> newChecks(TableDefinition old, TableDefinition table) {
        return table.checks().stream()
                .filter(CheckConstraint::validated)
                .filter(check ->
                        old.checks().stream()
                                .noneMatch(
                                        known -> known.oid() == check.oid() && known.validated()))
                .toList();
    }

    private void rewrite(TableDefinition old, TableDefinition table) {
        edit.put(table);
        new SplitAhead(context, table).like(old);
        var source = new StoredTable(before.schema(old.schemaOid()).name(), old);
        RowCursor oldRows = source.scanAll(context);
        var rules = new RowRules(context.writable(table), context);
        int[] oldPositions =
                table.columns().stream()
                        .mapToInt(column -> old.position(column.number()))
                        .toArray();
        RowCursor newRows =
                () -> {
                    @Nullable Object[] oldRow = oldRows.next();
                    if (oldRow == null) return null;
                    @Nullable Object[] row = rules.newRow();
                    for (int i = 0; i < oldPositions.length; i++) {
                        if (oldPositions[i] >= 0)
                            row[i] =
                                    TypeRules.withCurrentFields(
                                            LargeValue.load(oldRow[oldPositions[i]]),
                                            old.columns().get(oldPositions[i]).type(),
                                            table.columns().get(i).type());
                    }
                    if (recomputation != null)
                        row[table.position(recomputation.column())] =
                                recomputation.value().compute(oldRow);
                    rules.complete(row);
                    return row;
                };
        // USING and new defaults are the user's expressions; indexes and checks are the owner's.
        String user = edit.access().identity().role();
        RowCursor ofUser =
                () -> edit.access().<@Nullable Object @Nullable []>as(user, newRows::next);
        ToLongFunction<TableBuilder> filler =
                builder ->
                        recomputation == null
                                ? builder.move(source, ofUser)
                                : builder.fill(ofUser, table.storageIds());
        edit.asOwnerOf(
                table,
                () -> edit.change().moveRows(table, () -> fill(table, table.storageIds(), filler)));
        context.transaction().publishedWrites().addRewrite(table);
        if (keepsOrderedKeys(old, table)) BatchRun.followCopy(context.transaction(), old, table);
    }

    private boolean keepsOrderedKeys(TableDefinition old, TableDefinition table) {
        IndexDefinition key = old.primaryKey().orElse(null);
        TableStorage storage = old.storage();
        return key != null
                && table.primaryKey().equals(old.primaryKey())
                && old.buckets() == table.buckets()
                && storage.hasSnapshots()
                && storage.keyspace().ordered()
                && !storage.isDirectory()
                && storage.keyspace().equals(table.storage().keyspace())
                && !TypeRules.changesKeys(old, table)
                && (recomputation == null || !key.uses(recomputation.column()));
    }

    private void validateForeignKeys(
            TableDefinition old, TableDefinition table, Set<Integer> untouched) {
        for (ForeignKey key : table.foreignKeys()) {
            boolean held =
                    old.foreignKeys().stream()
                            .anyMatch(known -> known.oid() == key.oid() && known.validated());
            boolean valuesChanged =
                    isRecomputed(table.oid(), key.columns())
                            || isRecomputed(key.parentOid(), key.parentColumns());
            if (!key.validated() || (held && !valuesChanged && !beginsToMark(table, key))) continue;
            edit.change().excludeWriters(table);
            TableDefinition parent = edit.table(key.parentOid());
            if (!parent.hasCells())
                (parent.isPartitioned() ? edit.catalog().withDescendants(parent) : List.of(parent))
                        .forEach(edit.change()::excludeWriters);
            if (isEmpty(table)) continue;
            boolean isShared =
                    untouched.containsAll(List.of(table.oid(), parent.oid()))
                            && keepsRows(table)
                            && keepsRows(parent)
                            && before.table(parent.oid()).indexes().stream()
                                    .anyMatch(index ->
                                            index.oid() == key.parentIndexOid() && index.isValid());
            validate(
                    table,
                    () -> {
                        if (!isShared || !DistributedValidation.tryKey(context, table, key))
                            new TableBuilder(context, table).validateForeignKey(key);
                    });
        }
    }

    private boolean keepsRows(TableDefinition table) {
        TableDefinition old = before.table(table.oid());
        return old.storage().equals(table.storage()) && old.columns().equals(table.columns());
    }

    private boolean isRecomputed(int tableOid, List<Integer> columns) {
        return recomputation != null
                && recomputation.tableOid() == tableOid
                && columns.contains(recomputation.column());
    }
}
