package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.cell.CellIndex;
import io.capstan.sql.cell.Conflict;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.available.KeyRepair;
import io.capstan.sql.table.available.TableShares;
import io.capstan.sql.table.transaction.Database;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Tends the constraints of one available table at all its replicas, beside its writers.
///
/// It removes the children of deleted available parents, clears abandoned marks, and spreads
/// shares. After a restore, a recovery or a lost disk it also finds wrong claims, duplicates, and
/// the orphans of consistent parents.
public final class ConstraintSweep {
    private final WriteContext context;
    private final Database database;
    private final TableDefinition table;
    private final CellConstraints constraints;
    private final KeyRepair repair;

    /// `database` sets the pace. The `context` only evaluates keys.
    public ConstraintSweep(WriteContext context, Database database, TableDefinition table) {
        this.context = context;
        this.database = database;
        this.table = table;
        constraints = CellConstraints.of(table);
        repair = new KeyRepair(database, table);
    }

    /// Returns how many rows have broken a key, also in the table's children.
    public long run() {
        long rows = mendKeys();
        for (TableLink link : context.writable(table).parents())
            if (!link.parent().hasCells())
                repair.marksOf(link.key()).clearAbandoned(database, link.parent());
        var _ = new TableShares(database, table).tend(false);
        return rows;
    }

    /// The part of [#run] that can remove rows.
    public long mendKeys() {
        if (!context.names().catalog().entry(table.oid()).equals(Optional.of(table)))
            throw new SqlException(
                    SqlState.SERIALIZATION_FAILURE,
                    "table \"" + table.name() + "\" has changed meanwhile");
        long rows = 0;
        for (Deque<TableDefinition> open = new ArrayDeque<>(List.of(table)); !open.isEmpty(); ) {
            var sweep = new ConstraintSweep(context, database, open.remove());
            context.maintain(sweep.table, sweep::mendRows);
            rows += sweep.repair.evictedRows();
            if (sweep.repair.evictedRows() > 0)
                context.names()
                        .catalog()
                        .referencesTo(sweep.table.oid())
                        .forEach(from -> open.add(from.child()));
        }
        return rows;
    }

    private void mendRows() {
        if (constraints.uniqueKeys().isEmpty() && table.foreignKeys().isEmpty()) return;
        WritableTable writable = context.writable(table);
        var rules = new RowRules(writable, context);
        Function<KeyRepair.Row, List<Bytes>> claimsOf =
                row ->
                        rules.keyed(values(row)).entries().stream()
                                .map(BoundIndex.Entry::key)
                                .toList();
        repair.pages()
                .forEach(rows -> {
                    long startMicros = database.unixMicros();
                    for (TableLink link : writable.parents()) removeOrphans(link, rows);
                    repair.addClaims(rows, claimsOf);
                    database.waitLimit().batchEnded(database.unixMicros() - startMicros, 0);
                });
        for (IndexDefinition key : constraints.uniqueKeys())
            repair.removeUnusedClaims(key, claimsOf);
    }

    private @Nullable Object[] values(KeyRepair.Row row) {
        return context.writable(table).stored().decode(row.key(), row.value(), context);
    }

    /// A transaction that has written a parent and its child may have reached only one so far. So
    /// it completes the batch log before it reads each of the two again.
    private void removeOrphans(TableLink link, List<KeyRepair.Row> rows) {
        // Such a key allows the orphans that are older than it.
        if (!link.key().validated()) return;
        List<KeyRepair.Row> suspects = orphansAmong(link, rows);
        if (suspects.isEmpty()) return;
        repair.completeBatches();
        Map<Bytes, Cells> orphans = new TreeMap<>();
        orphansAmong(link, suspects).forEach(row -> orphans.put(row.key(), row.cells()));
        repair.completeBatches();
        CellIndex index = CellIndex.of(table, link.key());
        for (KeyRepair.Row row : repair.read(orphans.keySet()))
            if (index.hasSameWriter(Objects.requireNonNull(orphans.get(row.key())), row.cells()))
                repair.evict(row, nulledBy(link.key()), Conflict.Kind.ORPHANED);
    }

    private List<Integer> nulledBy(ForeignKey key) {
        if (key.onDelete() != ForeignKey.Action.SET_NULL
                && key.onDelete() != ForeignKey.Action.SET_DEFAULT) return List.of();
        List<Integer> named = table.traits().of(key.oid()).columns();
        return named.isEmpty() ? key.columns() : named;
    }

    /// A consistent parent that has vanished without a deletion or a restore was lost in a
    /// recovery. Its children stay, as those in consistent tables do.
    private List<KeyRepair.Row> orphansAmong(TableLink link, List<KeyRepair.Row> rows) {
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
        byParent.keySet()
                .retainAll(repair.missingIn(link.parent(), List.copyOf(entriesByPrefix.values())));
        return byParent.values().stream().flatMap(List::stream).toList();
    }
}
