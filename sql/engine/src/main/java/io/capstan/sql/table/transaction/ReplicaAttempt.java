package io.capstan.sql.table.transaction;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvReplicaReads;
import io.capstan.sql.store.ReadLevel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The reads of a query on a [ReadRoute] without a snapshot.
final class ReplicaAttempt {
    /// A query that needs more reads of the nearest replica takes a snapshot instead.
    private static final int MAX_NEAREST_READS = 12;

    private static final Duration NEAREST_DEADLINE = Duration.ofMillis(500);
    private static final Duration DEADLINE = Duration.ofSeconds(2);

    private final Database database;
    private final boolean isNearest;
    private final KvReplicaReads reads;
    private final Map<Integer, ReplicaRows> byOid = new TreeMap<>();
    private int count;

    ReplicaAttempt(Database database, ReadRoute route) {
        this.database = database;
        isNearest = route == ReadRoute.NEAREST;
        reads = newReads();
    }

    private KvReplicaReads newReads() {
        return database.store().replicas().reads(isNearest ? NEAREST_DEADLINE : DEADLINE);
    }

    void requireCatalog(SqlCatalog catalog, Consistency level) {
        long version =
                isNearest
                        ? StoredCatalog.version(
                                newReads()
                                        .getInOrder(
                                                database.keyspace(),
                                                StorageKeys.CATALOG_VERSION,
                                                new ReadLevel(
                                                        LevelChoice.of(level), database.reads())))
                        : new CatalogLeases(database).newestVersion();
        database.reads().beginStatement();
        if (Math.max(version, database.cachedCatalog().version()) > catalog.version())
            throw new KvException(KvException.Kind.EXPECTATION_FAILED, "the schema has changed");
    }

    RowStore rows(TableDefinition table, LevelChoice choice) {
        ReplicaRows rows = byOid.get(table.oid());
        if (rows != null) return rows;
        List<Consistency> levels =
                isNearest
                        ? List.of(choice.first())
                        : choice.first() instanceof Consistency.Linearizable
                                ? choice.fallbacks()
                                : choice.levels();
        boolean needsPosition =
                !isNearest
                        && (levels.contains(Consistency.READ_YOUR_WRITES)
                                || levels.contains(Consistency.MONOTONIC_READS));
        rows =
                new ReplicaRows(
                        table,
                        reads,
                        new ReadLevel(new LevelChoice(levels), database.reads()),
                        needsPosition ? this::newReads : null,
                        this::afterRead);
        rows.requireVersion();
        byOid.put(table.oid(), rows);
        return rows;
    }

    private void afterRead() {
        database.waitLimit().check();
        if (isNearest && (++count > MAX_NEAREST_READS || reads.shards() > 1))
            throw new KvException(KvException.Kind.SERIALIZATION, "the query needs a snapshot");
    }

    /// The query has computed all its rows.
    void finish() {
        byOid.values().forEach(ReplicaRows::requireVersion);
        byOid.clear();
    }
}
