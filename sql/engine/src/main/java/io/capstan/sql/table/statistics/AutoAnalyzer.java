package io.capstan.sql.table.statistics;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.Database;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/// The background job of one node that keeps statistics current. One thread at a time calls it.
///
/// Each node counts the rows that its own sessions change, and now and then adds them to the stored
/// summary. The first to find the sum too high analyzes the table. A run sends no request unless
/// the catalog has changed, or a count or a postponed table is due. It looks only at the databases
/// in which a session of this node has begun, or has changed something.
public final class AutoAnalyzer {
    /// After a failure, a database waits this long.
    private static final long RETRY_MICROS = 10_000_000;

    /// The catalog and the summaries that the last complete run left.
    private record Seen(long catalogVersion, Map<Integer, StatisticsSummary> summaries) {
        static final Seen NOTHING = new Seen(-1, new TreeMap<>());

        StatisticsSummary summaryOf(TableDefinition table) {
            return summaries.getOrDefault(table.oid(), StatisticsSummary.NONE);
        }
    }

    private final StatisticsCache cache;
    private final Map<String, Seen> seenByDatabase = new TreeMap<>();
    private final Map<String, Long> retryAtMicros = new TreeMap<>();

    public AutoAnalyzer(StatisticsCache cache) {
        this.cache = cache;
    }

    /// False with `autovacuum_enabled = false`.
    public static boolean isEnabledFor(TableDefinition table, SqlCatalog catalog) {
        return new AnalysisRule(table, catalog).isEnabled();
    }

    /// Returns whether nothing is left for a later run. A database that fails holds up no other.
    public boolean run(Set<String> names, Function<String, Database> databases) {
        cache.retain(names);
        seenByDatabase.keySet().retainAll(names);
        retryAtMicros.keySet().retainAll(names);
        SortedSet<String> left = cache.due.take();
        left.retainAll(names);
        try {
            for (Database database : left.stream().map(databases).toList())
                if (attempt(database, () -> run(database))) left.remove(database.name());
        } finally {
            left.forEach(cache.due::add);
        }
        return left.isEmpty();
    }

    private boolean run(Database database) {
        if (database.unixMicros() < retryAtMicros.getOrDefault(database.name(), 0L)) return false;
        Seen seen = seenByDatabase.getOrDefault(database.name(), Seen.NOTHING);
        long dueAtMicros = nextWorkMicros(database, seen);
        if (dueAtMicros > database.unixMicros()) return dueAtMicros == AnalysisRule.NEVER;
        var stored = new StoredStatistics(database);
        Seen found = read(seen.catalogVersion(), stored);
        SqlCatalog catalog = stored.readCatalog();
        removeUnused(found.summaries().keySet(), catalog, database, cache);
        // Tables that were dropped before they had a summary.
        cache.forget(
                database.name(),
                oid ->
                        catalog.entry(oid).isEmpty()
                                && database.cachedCatalog().entry(oid).isEmpty());
        boolean complete = true;
        for (TableDefinition table : catalog.tables())
            complete &=
                    attempt(
                            database,
                            () -> update(new AnalysisRule(table, catalog), found, database));
        Seen left = read(complete ? catalog.version() : seen.catalogVersion(), stored);
        seenByDatabase.put(database.name(), left);
        return nextWorkMicros(database, left) == AnalysisRule.NEVER;
    }

    private long nextWorkMicros(Database database, Seen seen) {
        SqlCatalog catalog = database.cachedCatalog();
        if (catalog.version() > seen.catalogVersion()) return 0;
        long earliest = AnalysisRule.NEVER;
        for (TableDefinition table : catalog.tables()) {
            var rule = new AnalysisRule(table, catalog);
            Changes unreported = cache.unreported(database.name(), table.oid());
            if (rule.isWorthReporting(seen.summaryOf(table), unreported.changedRows())) return 0;
            earliest = Math.min(earliest, dueAtMicros(rule, seen, unreported));
        }
        return earliest;
    }

    private static long dueAtMicros(AnalysisRule rule, Seen seen, Changes unreported) {
        return rule.dueAtMicros(
                seen.summaryOf(rule.table()).plus(unreported),
                unreported.changedRows(),
                rule.table().version() > seen.catalogVersion());
    }

    private boolean update(AnalysisRule rule, Seen seen, Database database) {
        TableDefinition table = rule.table();
        var stored = new StoredStatistics(database);
        if (table.storage().isPlaced() && table.version() > seen.catalogVersion())
            stored.removeValues(table);
        Changes unreported = cache.unreported(database.name(), table.oid());
        if (dueAtMicros(rule, seen, unreported) <= database.unixMicros()) {
            if (seen.summaryOf(table).rows() < TablePass.LARGE_ROWS || claim(rule, seen, database))
                analyze(table, seen, database);
        } else if (rule.isWorthReporting(seen.summaryOf(table), unreported.changedRows())) {
            var _ =
                    stored.update(
                            table,
                            old -> StatisticsSummary.decode(old).plus(unreported).encode(),
                            null);
            cache.of(database.name(), table.oid()).reported(unreported);
        }
        return true;
    }

    /// Moves the stored count of changes to this node's own, so that no other node finds the table
    /// due meanwhile, and this one does again after a failure. False if another was first.
    private boolean claim(AnalysisRule rule, Seen seen, Database database) {
        TableDefinition table = rule.table();
        CachedStatistics cached = cache.of(database.name(), table.oid());
        Optional<Bytes> stored =
                new StoredStatistics(database)
                        .update(
                                table,
                                old -> {
                                    StatisticsSummary newest = StatisticsSummary.decode(old);
                                    seen.summaries().put(table.oid(), newest);
                                    return newest.plus(new Changes(-newest.changedRows(), 0))
                                            .encode();
                                },
                                null);
        if (stored.isEmpty()) return false;
        boolean isDue = dueAtMicros(rule, seen, cached.unreported()) <= database.unixMicros();
        cached.count(new Changes(seen.summaryOf(table).changedRows(), 0));
        return isDue;
    }

    private void analyze(TableDefinition table, Seen seen, Database database) {
        CachedStatistics cached = cache.of(database.name(), table.oid());
        Analysis analysis =
                new TableAnalyzer(table, cached.unreported(), true, database).readCommitted(cached);
        // A new table that is still empty will not stay so.
        if (analysis.statistics().rows() > 0 || seen.summaries().containsKey(table.oid()))
            analysis.publish(database, cached);
        else cached.reported(analysis.includes());
    }

    private static Seen read(long catalogVersion, StoredStatistics stored) {
        Map<Integer, StatisticsSummary> summaries = new TreeMap<>();
        stored.readAll(StoredStatistics.Part.SUMMARY, null)
                .forEach((oid, row) -> summaries.put(oid, StatisticsSummary.decode(row)));
        return new Seen(catalogVersion, summaries);
    }

    /// The catalog must have been read after the oids, or it may lack a table that is new.
    static void removeUnused(
            Set<Integer> storedOids, SqlCatalog catalog, Database database, StatisticsCache cache) {
        for (int oid : storedOids) {
            if (catalog.entry(oid).isPresent()) continue;
            new StoredStatistics(database).remove(oid);
            cache.forget(database.name(), cached -> cached == oid);
        }
    }

    /// A shard may be unavailable, a database in a restore, or a row damaged.
    private boolean attempt(Database database, Supplier<Boolean> work) {
        database.waitLimit().check();
        try {
            return work.get();
        } catch (KvException | SqlException | MalformedDataException _) {
            retryAtMicros.put(database.name(), database.unixMicros() + RETRY_MICROS);
            return false;
        }
    }
}
