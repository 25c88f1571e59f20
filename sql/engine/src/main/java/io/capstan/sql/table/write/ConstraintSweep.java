package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.available.KeyRepair;
import io.capstan.sql.table.available.TableShares;
import io.capstan.sql.table.transaction.Database;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Tends the constraints of one available table at all its replicas, beside its writers.
///
/// It mends the children of deleted available parents, clears abandoned marks, and spreads shares.
/// After a restore, a recovery or a lost disk it also finds wrong claims, duplicates, and the
/// orphans of consistent parents.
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
            if (CellConstraints.marksParents(table, link.key(), link.parent()))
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
                    for (TableLink link : writable.parents())
                        new Orphans(context, repair, link).mendAmong(rows);
                    repair.addClaims(rows, claimsOf);
                    database.waitLimit().batchEnded(database.unixMicros() - startMicros, 0);
                });
        for (IndexDefinition key : constraints.uniqueKeys())
            repair.removeUnusedClaims(key, claimsOf);
    }

    private @Nullable Object[] values(KeyRepair.Row row) {
        return context.writable(table).stored().decode(row.key(), row.value(), context);
    }
}
