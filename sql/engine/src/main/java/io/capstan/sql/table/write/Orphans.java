package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.cell.CellIndex;
import io.capstan.sql.cell.Conflict;
import io.capstan.sql.cell.ReferenceNotes;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.available.KeyRepair;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The part of a [ConstraintSweep] that mends the rows whose parent by one foreign key is gone.
///
/// An orphan returns to another parent that it [has had][ReferenceNotes]. Without one it gets NULL
/// if the key says so, and is deleted only as the last resort.
final class Orphans {
    private final WriteContext context;
    private final KeyRepair repair;
    private final TableLink link;
    private final TableDefinition table;
    private final CellConstraints constraints;
    private final ReferenceNotes notes;

    /// Under NO ACTION a parent may be deleted and inserted again while its children stay.
    private final boolean keyIdentifiesParent;

    Orphans(WriteContext context, KeyRepair repair, TableLink link) {
        this.context = context;
        this.repair = repair;
        this.link = link;
        table = link.child();
        constraints = CellConstraints.of(table);
        notes = new ReferenceNotes(new RowCells(table), link.key());
        keyIdentifiesParent = CellConstraints.marksParents(table, link.key(), link.parent());
    }

    /// A transaction that has written a parent and its child may have reached only one so far. So
    /// it completes the batch log before it reads each of the two again.
    void mendAmong(List<KeyRepair.Row> rows) {
        // Such a key allows the orphans that are older than it.
        if (!link.key().validated()) return;
        List<KeyRepair.Row> suspects = orphansAmong(rows);
        if (suspects.isEmpty()) return;
        repair.completeBatches();
        Map<Bytes, Cells> orphans = new TreeMap<>();
        orphansAmong(suspects).forEach(row -> orphans.put(row.key(), row.cells()));
        repair.completeBatches();
        CellIndex index = CellIndex.of(table, link.key());
        for (KeyRepair.Row row : repair.read(orphans.keySet()))
            if (index.hasSameWriter(Objects.requireNonNull(orphans.get(row.key())), row.cells()))
                mend(row);
    }

    private @Nullable Object[] values(KeyRepair.Row row) {
        return context.writable(table).stored().decode(row.key(), row.value(), context);
    }

    /// A consistent parent that has vanished without a deletion or a restore was lost in a
    /// recovery. Its children stay, as those in consistent tables do.
    private List<KeyRepair.Row> orphansAmong(List<KeyRepair.Row> rows) {
        Map<Bytes, List<KeyRepair.Row>> byParent = new TreeMap<>();
        Map<Bytes, Bytes> entriesByPrefix = new TreeMap<>();
        for (KeyRepair.Row row : rows) {
            @Nullable Object[] key = link.keyOfChild(values(row));
            if (TableLink.hasNull(key)) continue;
            byParent.computeIfAbsent(link.parentEntry(key), _ -> new ArrayList<>()).add(row);
            link.childPrefix(key)
                    .ifPresent(prefix -> entriesByPrefix.put(prefix, link.parentEntry(key)));
        }
        if (!link.parent().hasCells() && !constraints.areUnchecked())
            entriesByPrefix
                    .keySet()
                    .retainAll(repair.marksOf(link.key()).markedAmong(entriesByPrefix.keySet()));
        List<KeyRepair.Row> orphans = new ArrayList<>();
        repair.deletionsIn(link.parent(), List.copyOf(entriesByPrefix.values()))
                .forEach((entry, deletedUntil) -> {
                    for (KeyRepair.Row row : Objects.requireNonNull(byParent.get(entry)))
                        if (isDeleted(notes.insertionSeenBy(row.cells()), deletedUntil))
                            orphans.add(row);
                });
        return orphans;
    }

    private boolean isDeleted(long insertion, long deletedUntil) {
        return (keyIdentifiesParent ? ReferenceNotes.UNKNOWN : insertion) <= deletedUntil;
    }

    private void mend(KeyRepair.Row row) {
        Map<Integer, @Nullable Object> nulls = new TreeMap<>();
        constraints.nulledBy(link.key()).forEach(column -> nulls.put(column, null));
        for (ReferenceNotes.Note other : notes.othersIn(row.cells())) {
            // The move and then the deletion would have left NULL, which costs no row either.
            if (other.isFormer() && !nulls.isEmpty()) break;
            Map<Integer, @Nullable Object> changes = changesToReturn(row, other);
            if (changes.isEmpty()) continue;
            repair.change(row, changes);
            return;
        }
        if (nulls.isEmpty()) repair.delete(row, Conflict.Kind.ORPHANED);
        else repair.change(row, nulls);
    }

    /// Empty if that parent is gone too, or if another constraint forbids it.
    private Map<Integer, @Nullable Object> changesToReturn(
            KeyRepair.Row row, ReferenceNotes.Note note) {
        Map<Integer, @Nullable Object> changes = new TreeMap<>();
        @Nullable Object[] before = values(row);
        @Nullable Object[] after = before.clone();
        Iterator<@Nullable Object> reference = notes.values(note).iterator();
        for (int column : link.key().columns()) after[table.position(column)] = reference.next();
        if (!hasParent(link.keyOfChild(after), note) || !keepsRulesOfRow(after)) return changes;
        for (int i = 0; i < table.columns().size(); i++)
            if (!Objects.equals(before[i], after[i]))
                changes.put(table.columns().get(i).number(), after[i]);
        if (changes.keySet().stream().anyMatch(this::isInOtherKey)) changes.clear();
        return changes;
    }

    private boolean hasParent(@Nullable Object[] key, ReferenceNotes.Note note) {
        return TableLink.hasNull(key)
                || repair
                        .deletionsIn(link.parent(), List.of(link.parentEntry(key)))
                        .values()
                        .stream()
                        .noneMatch(deletedUntil -> isDeleted(note.insertion(), deletedUntil));
    }

    private boolean isInOtherKey(int column) {
        return constraints.claimed().contains(column)
                || table.primaryKey().orElseThrow().uses(column)
                || table.foreignKeys().stream()
                        .anyMatch(key ->
                                key.oid() != link.key().oid() && key.columns().contains(column));
    }

    /// Computes its generated columns too.
    private boolean keepsRulesOfRow(@Nullable Object[] row) {
        if (hasCodeWithoutOwner()) return false;
        var rules = new RowRules(context.writable(table), context);
        try {
            rules.generate(row);
            rules.validate(row);
            return true;
        } catch (SqlException failure) {
            // Only errors of data and of constraints say something about the row.
            if (Stream.of("22", "23", "P0").noneMatch(failure.state().code()::startsWith))
                throw failure;
            return false;
        }
    }

    /// The cleaner would run that as its superuser.
    private boolean hasCodeWithoutOwner() {
        return AccessList.of(context.names().catalog(), table.oid(), 0)
                        .owner()
                        .equals(AccessList.NO_OWNER)
                && (table.checks().stream().anyMatch(check -> callsCode(check.condition()))
                        || table.columns().stream()
                                .anyMatch(column ->
                                        column.type().isDomain()
                                                || (column.defaultValue()
                                                                instanceof
                                                                ColumnDefault.Generated generated
                                                        && callsCode(generated.expression()))));
    }

    private static boolean callsCode(StoredExpression expression) {
        return !expression.bindings().objects().isEmpty();
    }
}
