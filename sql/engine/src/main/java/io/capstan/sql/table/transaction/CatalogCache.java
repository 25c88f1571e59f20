package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.SqlCatalog;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/// The newest committed catalog of each database that any session of this node has seen.
///
/// Sessions use it from many threads. An update can be lost in a race; that only costs a read,
/// because every statement verifies the version of its catalog.
public final class CatalogCache {
    /// So many databases are kept, however large their catalogs are.
    private static final int MIN_DATABASES = 256;

    /// Beyond those and this size, the database that sessions have used least recently is
    /// forgotten.
    private static final long MAX_BYTES = 64 << 20;

    /// Estimates, since measuring a catalog would take as long as reading it.
    private static final int BYTES_PER_CATALOG = 4 << 10;

    private static final int BYTES_PER_ENTRY = 2 << 10;

    private static final class Cached {
        final SqlCatalog catalog;
        volatile long usedAt;

        /// Zero until it is needed, since counting takes as long as the catalog is large.
        private volatile long bytes;

        Cached(SqlCatalog catalog, long usedAt) {
            this.catalog = catalog;
            this.usedAt = usedAt;
        }

        long bytes() {
            if (bytes == 0)
                bytes = BYTES_PER_CATALOG + (long) BYTES_PER_ENTRY * catalog.entries().size();
            return bytes;
        }
    }

    private record Selection(long offers, SortedSet<String> databases) {}

    private volatile Map<String, Cached> newest = new LinkedHashMap<>();
    private volatile Selection workingAlone = new Selection(0, new TreeSet<>());
    private volatile boolean hasEvicted;

    /// Serves as the time of uses. Those between two offers need no order.
    private volatile long offers = 1;

    /// It also belongs to the node, and is used with every catalog.
    final TransactionIds.Askers askers = new TransactionIds.Askers();

    /// Those in which this node has left garbage, or where somebody else may have.
    public final DueDatabases withGarbage;

    /// Those in which a concurrent index build may be running.
    public final DueDatabases withBuilds;

    public final OutgrownIndexes outgrownIndexes;

    /// For threads that take turns.
    public CatalogCache() {
        this(Supplier::get);
    }

    public CatalogCache(SequenceBlocks.Mutex mutex) {
        withGarbage = new DueDatabases(mutex);
        withBuilds = new DueDatabases(mutex);
        outgrownIndexes = new OutgrownIndexes(mutex);
    }

    /// Work in the background is no use.
    SqlCatalog get(String database, boolean isUse) {
        Cached found = newest.get(database);
        if (found == null) return SqlCatalog.INITIAL;
        long time = offers;
        if (isUse && found.usedAt != time) found.usedAt = time;
        return found.catalog;
    }

    void offer(String database, SqlCatalog catalog) {
        if (catalog.version() <= get(database, false).version()) return;
        long time = offers;
        var changed = new LinkedHashMap<>(newest);
        Cached before = changed.remove(database);
        var added = new Cached(catalog, before == null ? 0 : before.usedAt);
        if (changed.size() >= MIN_DATABASES) makeRoom(changed, added.bytes());
        changed.put(database, added);
        newest = changed;
        offers = time + 1;
    }

    private void makeRoom(Map<String, Cached> all, long wantedBytes) {
        long bytes = wantedBytes + all.values().stream().mapToLong(Cached::bytes).sum();
        while (bytes > MAX_BYTES && all.size() >= MIN_DATABASES) {
            var oldest =
                    Collections.min(
                            all.entrySet(),
                            Comparator.comparingLong(each -> each.getValue().usedAt));
            bytes -= oldest.getValue().bytes();
            all.remove(oldest.getKey());
            hasEvicted = true;
        }
    }

    /// The databases whose cached catalog has a table that [works
    /// alone][LocalSequences#worksAlone].
    public SortedSet<String> workingAlone() {
        long time = offers;
        Selection known = workingAlone;
        if (known.offers() == time) return known.databases();
        SortedSet<String> found = new TreeSet<>();
        newest.forEach((database, cached) -> {
            if (cached.catalog.tablesWithPolicy().stream().anyMatch(LocalSequences::worksAlone))
                found.add(database);
        });
        workingAlone = new Selection(time, found);
        return found;
    }

    /// Whether the background may load this catalog without pushing out another.
    public boolean hasRoomFor(String database) {
        return !hasEvicted || newest.containsKey(database);
    }

    void forget(String database) {
        var changed = new LinkedHashMap<>(newest);
        changed.remove(database);
        newest = changed;
    }
}
