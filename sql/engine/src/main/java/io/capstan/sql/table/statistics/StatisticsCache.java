package io.capstan.sql.table.statistics;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/// The statistics of the tables that a node uses. Sessions use it from many threads. An entry can
/// be lost in a race, which costs a read and part of a count.
public final class StatisticsCache {
    /// Beyond this many tables, the one that was added first is forgotten.
    private static final int MAX_TABLES = 2048;

    private record Key(String database, int tableOid) {}

    private volatile Map<Key, CachedStatistics> tables = new LinkedHashMap<>();

    CachedStatistics of(String database, int tableOid) {
        var key = new Key(database, tableOid);
        CachedStatistics found = tables.get(key);
        if (found != null) return found;
        var added = new CachedStatistics();
        var changed = new LinkedHashMap<>(tables);
        changed.put(key, added);
        if (changed.size() > MAX_TABLES) changed.pollFirstEntry();
        tables = changed;
        return added;
    }

    Changes unreported(String database, int tableOid) {
        CachedStatistics found = tables.get(new Key(database, tableOid));
        return found == null ? Changes.NONE : found.unreported();
    }

    /// Forgets the tables of the database that pass the test.
    void forget(String database, Predicate<Integer> tableOid) {
        var changed = new LinkedHashMap<>(tables);
        if (changed.keySet()
                .removeIf(key -> key.database().equals(database) && tableOid.test(key.tableOid())))
            tables = changed;
    }
}
