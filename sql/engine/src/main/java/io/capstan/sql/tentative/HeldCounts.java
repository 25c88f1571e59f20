package io.capstan.sql.tentative;

import io.capstan.core.consistency.Consistency;
import io.capstan.sql.layout.HeldTotals;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.table.transaction.Database;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// How many transactions each database held when this node last looked, for the metric. They
/// outlast the database's journals. Any thread may use it; a change that is lost to another
/// thread's comes back with the next look.
public final class HeldCounts {
    private volatile Map<String, Long> byDatabase = new TreeMap<>();

    public void refresh(Database database, Consistency level) {
        long count =
                HeldTotals.decode(
                                database.store()
                                        .get(database.keyspace(), StorageKeys.HELD_TOTALS, level))
                        .count();
        if (count == byDatabase.getOrDefault(database.name(), 0L)) return;
        Map<String, Long> next = new TreeMap<>(byDatabase);
        next.put(database.name(), count);
        byDatabase = next;
    }

    public void retain(Set<String> databases) {
        Map<String, Long> next = new TreeMap<>(byDatabase);
        if (next.keySet().retainAll(databases)) byDatabase = next;
    }

    public long total() {
        return byDatabase.values().stream().mapToLong(count -> count).sum();
    }
}
