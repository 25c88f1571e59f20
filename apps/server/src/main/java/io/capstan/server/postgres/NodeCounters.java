package io.capstan.server.postgres;

import io.capstan.sql.table.statistics.DatabaseCounters;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/// The counters of `pg_stat_database` on this node.
final class NodeCounters {
    /// For one more name, the database that was asked for longest ago begins again at zero.
    private static final int MAX_DATABASES = 10_000;

    private final SequencedMap<String, DatabaseCounters> byName = new LinkedHashMap<>();

    private record Sums(List<LongAdder> sums) implements DatabaseCounters {
        @Override
        @SuppressWarnings("EnumOrdinal")
        public void add(Counter counter, long amount) {
            sums.get(counter.ordinal()).add(amount);
        }

        @Override
        @SuppressWarnings("EnumOrdinal")
        public long get(Counter counter) {
            return sums.get(counter.ordinal()).sum();
        }
    }

    synchronized DatabaseCounters of(String database) {
        DatabaseCounters counters =
                byName.computeIfAbsent(
                        database,
                        _ ->
                                new Sums(
                                        Stream.of(DatabaseCounters.Counter.values())
                                                .map(_ -> new LongAdder())
                                                .toList()));
        byName.putLast(database, counters);
        if (byName.size() > MAX_DATABASES) byName.pollFirstEntry();
        return counters;
    }
}
