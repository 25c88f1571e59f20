package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.CatalogChanges;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.KvTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The row that says which entries the latest schema changes have written, so that other nodes read
/// only those.
///
/// It has the catalog's version, and then steps back from it: the version before a change, the
/// number of its oids, and these. It counts only while its version is the catalog's, so a restore
/// or rename need not know it.
record CatalogHistory(Database database, KvTransaction transaction) {
    /// About 60 small changes. A node that is further behind reads the whole catalog.
    private static final int MAX_BYTES = 1024;

    private record Step(long earlierVersion, List<Integer> oids) {}

    void append(CatalogChanges changes) {
        long earlierVersion = changes.before().version();
        if (earlierVersion == 0 || !database.allows(Feature.CATALOG_HISTORY)) return;
        List<Step> steps = stepsBackFrom(earlierVersion);
        steps.addFirst(new Step(earlierVersion, changes.oids()));
        WireWriter out = new WireWriter().i64(changes.after().version());
        int end = out.size();
        for (Step step : steps) {
            out.i64(step.earlierVersion()).varint(step.oids().size());
            for (int oid : step.oids()) out.varint(oid);
            if (out.size() <= MAX_BYTES) end = out.size();
        }
        Bytes row = out.take().slice(0, end);
        database.writtenHistory = row;
        transaction.put(database.keyspace(), StorageKeys.CATALOG_HISTORY, row);
    }

    /// The catalog of this version; empty unless the steps lead from it back to `known`.
    Optional<SqlCatalog> advance(SqlCatalog known, long version) {
        if (known.version() == 0 || known.version() >= version) return Optional.empty();
        Set<Integer> oids = new TreeSet<>();
        for (Step step : stepsBackFrom(version)) {
            oids.addAll(step.oids());
            if (step.earlierVersion() == known.version())
                return Optional.of(known.replacing(oids, read(oids)).withVersion(version));
        }
        return Optional.empty();
    }

    private List<CatalogEntry> read(Set<Integer> oids) {
        List<CatalogEntry> entries = new ArrayList<>();
        for (Bytes row :
                transaction.getAll(
                        database.keyspace(), oids.stream().map(StorageKeys::catalogEntry).toList()))
            if (row != null) entries.add(CatalogCodec.decode(row));
        return entries;
    }

    private List<Step> stepsBackFrom(long version) {
        List<Step> steps = new ArrayList<>();
        Bytes row = database.writtenHistory;
        if (row == null || version != database.publishedVersion() || row.longAt(0) != version)
            row = transaction.get(database.keyspace(), StorageKeys.CATALOG_HISTORY);
        if (row == null) return steps;
        var in = new WireReader(row);
        if (in.i64() != version) return steps;
        while (in.remaining() > 0) {
            var step = new Step(in.i64(), new ArrayList<>());
            for (int left = in.varintAsInt(); left > 0; left--) step.oids().add(in.varintAsInt());
            steps.add(step);
        }
        return steps;
    }
}
