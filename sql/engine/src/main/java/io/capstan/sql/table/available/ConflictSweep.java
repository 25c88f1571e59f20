package io.capstan.sql.table.available;

import io.capstan.core.format.Feature;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.Database;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/// The part of a node's cleaner that records and counts the conflicts which no writer has met, and
/// tends the constraints. One thread at a time calls it.
///
/// A node sweeps the tables that it has written with their children, and all after its start. It
/// reads all replicas, so the later of two writers finds their conflict.
public final class ConflictSweep {
    /// After a sweep the node rests so many times as long.
    private static final int REST_FACTOR = 100;

    private static final long RETRY_MICROS = 20_000_000;

    /// A sweep that takes longer has probably waited for open commits, which is no work.
    private static final long WAIT_MICROS = 1_000 * KvCells.DECISION_TIME.toMillis();

    /// Single failures are usual beside writers.
    private static final int FAILURES_BEFORE_WARNING = 3;

    private record Table(Database database, TableDefinition definition) {}

    /// For each table that is due, how often its sweep has failed.
    private final Map<String, Integer> failuresByKeyspace = new TreeMap<>();

    private long restFromMicros;
    private long restUntilMicros;

    /// Returns whether nothing is left for a later run. `tend` gets the tables with
    /// [CellConstraints].
    public boolean run(List<Database> databases, BiConsumer<Database, TableDefinition> tend) {
        Map<String, Table> tables = new TreeMap<>();
        for (Database database : databases) {
            SqlCatalog catalog = database.cachedCatalog();
            for (TableDefinition table : catalog.tablesWithPolicy()) {
                if (!table.hasCells()
                        || !database.store().isKnownToAllow(Feature.CONCURRENT_VALUES)) continue;
                String keyspace = table.storage().keyspace().name();
                if (database.store()
                        .cells(database.keyspace(), database.waitLimit())
                        .takeWritten(keyspace)) {
                    markDue(table);
                    catalog.referencesTo(table.oid()).forEach(from -> markDue(from.child()));
                }
                tables.put(keyspace, new Table(database, table));
            }
        }
        tables.keySet().retainAll(failuresByKeyspace.keySet());
        failuresByKeyspace.keySet().retainAll(tables.keySet());
        if (!tables.isEmpty()) sweep(tables, tend, databases.getFirst()::unixMicros);
        return failuresByKeyspace.isEmpty();
    }

    private void markDue(TableDefinition table) {
        failuresByKeyspace.putIfAbsent(table.storage().keyspace().name(), 0);
    }

    private void sweep(
            Map<String, Table> tables,
            BiConsumer<Database, TableDefinition> tend,
            LongSupplier unixMicros) {
        long nowMicros = unixMicros.getAsLong();
        if (nowMicros >= restFromMicros && nowMicros < restUntilMicros) return;
        long restMicros = 0;
        for (var table : tables.entrySet()) {
            long startMicros = unixMicros.getAsLong();
            Database database = table.getValue().database;
            TableDefinition definition = table.getValue().definition;
            try {
                new StoredConflicts(database, definition).sweep();
                if (!CellConstraints.of(definition).isEmpty()) tend.accept(database, definition);
            } catch (KvException failure) {
                if (failuresByKeyspace.merge(table.getKey(), 1, Integer::sum)
                        == FAILURES_BEFORE_WARNING)
                    database.waitLimit()
                            .explainWait(
                                    "the cleaner cannot sweep table \""
                                            + definition.name()
                                            + "\" in database \""
                                            + database.name()
                                            + "\", and keeps trying: "
                                            + failure.getMessage());
                restMicros += RETRY_MICROS;
                // Each further table would wait for the same node.
                if (failure.kind() == KvException.Kind.UNAVAILABLE) break;
                continue;
            }
            failuresByKeyspace.remove(table.getKey());
            long micros = unixMicros.getAsLong() - startMicros;
            restMicros += REST_FACTOR * (micros < WAIT_MICROS ? micros : micros - WAIT_MICROS);
        }
        restFromMicros = unixMicros.getAsLong();
        restUntilMicros = restFromMicros + restMicros;
    }
}
