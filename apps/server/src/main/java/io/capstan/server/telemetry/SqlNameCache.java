package io.capstan.server.telemetry;

import io.capstan.core.catalog.TableEntry;
import io.capstan.sql.layout.StoredTableNames;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/// The names of the SQL tables in the key-value tables `sql.NAME.*`. Callers never wait: the names
/// are read in the background, when such a table appears and when somebody asks for old ones. So an
/// idle node reads nothing.
final class SqlNameCache {
    /// A renamed table keeps its old name for this long, and for one more question.
    private static final Duration MAX_AGE = Duration.ofSeconds(10);

    /// SQL creates the storage before it commits the name, so the read is repeated with doubling
    /// delays up to the last one.
    private static final Duration FIRST_DELAY = Duration.ofMillis(250);

    private static final Duration LAST_DELAY = Duration.ofSeconds(8);

    private final AtomicBoolean reading = new AtomicBoolean();
    private volatile Function<List<TableEntry>, Map<String, String>> reader = _ -> new TreeMap<>();
    private volatile List<TableEntry> tables = List.of();
    private volatile Map<String, String> names = new TreeMap<>();
    private volatile long readAtNanos = System.nanoTime();

    void readWith(Function<List<TableEntry>, Map<String, String>> source) {
        reader = source;
    }

    void tablesChanged(Collection<TableEntry> all) {
        List<TableEntry> now =
                all.stream()
                        .filter(table -> StoredTableNames.databaseOf(table.name()).isPresent())
                        .toList();
        if (now.equals(tables)) return;
        tables = now;
        startReading();
    }

    Map<String, String> names() {
        if (!tables.isEmpty() && System.nanoTime() - readAtNanos > MAX_AGE.toNanos())
            startReading();
        return names;
    }

    private void startReading() {
        if (reading.compareAndSet(false, true)) readAfter(FIRST_DELAY);
    }

    private void readAfter(Duration delay) {
        List<TableEntry> wanted = tables;
        var _ =
                CompletableFuture.supplyAsync(
                                () -> reader.apply(wanted),
                                CompletableFuture.delayedExecutor(
                                        delay.toMillis(),
                                        TimeUnit.MILLISECONDS,
                                        Thread::startVirtualThread))
                        .exceptionally(_ -> names)
                        .thenAccept(found -> finish(wanted, found, delay));
    }

    private void finish(List<TableEntry> wanted, Map<String, String> found, Duration delay) {
        // An earlier name is better than none while a database cannot be read.
        Map<String, String> merged = new TreeMap<>(names);
        merged.putAll(found);
        merged.keySet().retainAll(wanted.stream().map(TableEntry::name).toList());
        names = merged;
        readAtNanos = System.nanoTime();
        if (wanted.equals(tables)
                && merged.size() < wanted.size()
                && delay.compareTo(LAST_DELAY) < 0) {
            readAfter(delay.multipliedBy(2));
            return;
        }
        reading.set(false);
        if (!wanted.equals(tables)) startReading();
    }
}
