package io.capstan.sql.table.statistics;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.relation.ColumnStatistics;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvPendingPart;
import io.capstan.sql.store.KvReplicas;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.store.ScanSource;
import io.capstan.sql.table.available.AvailableStorage;
import io.capstan.sql.table.transaction.CatalogLeases;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.PartitionedScan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The rows in which a database keeps the statistics of its tables: for each a small summary, which
/// nodes read often, and the distributions of its columns.
///
/// Invariant: no transaction of a user reads or writes them, and their writers lock nothing else.
/// So statistics make nobody wait or fail.
public record StoredStatistics(Database database) {
    /// The two rows of a table.
    public enum Part {
        SUMMARY,
        COLUMNS;

        Bytes prefix() {
            return this == SUMMARY
                    ? StorageKeys.STATISTICS_SUMMARIES
                    : StorageKeys.COLUMN_STATISTICS;
        }

        private Bytes key(int tableOid) {
            return prefix().concat(StorageKeys.prefix(tableOid));
        }
    }

    /// Needs no majority.
    public @Nullable Bytes readAtHand(Part part, TableDefinition table) {
        KvReplicas replicas = database.store().replicas();
        Bytes key = part.key(table.oid());
        return new CatalogLeases(database).isLocal(table) && replicas.allowsLocalStatements()
                ? replicas.reads(CatalogLeases.REPLICA_DEADLINE)
                        .getInOrder(database.keyspace(), key, ReadLevel.of(Consistency.EVENTUAL))
                : database.store().getNewestAtHand(database.keyspace(), key);
    }

    /// That part of every table that has it, by oid.
    public Map<Integer, Bytes> readAll(Part part, @Nullable Consistency level) {
        Map<Integer, Bytes> rows = new TreeMap<>();
        KvScan all = KvScan.ofPrefix(database.keyspace(), part.prefix(), KvCursor.MAX_PAGE_ROWS);
        for (KvPage.Entry row :
                new KvCursor(scan -> database.store().scan(scan, level), all).readAll())
            rows.put(row.key().intAt(part.prefix().length()), row.value());
        return rows;
    }

    public SqlCatalog readCatalog() {
        return database.computeSeparately(database::readCatalog);
    }

    /// Replaces the summary, and the columns unless they are null. Returns the new summary, or
    /// nothing if the table has been dropped, truncated or rewritten.
    public Optional<Bytes> update(
            TableDefinition table,
            Function<@Nullable Bytes, Bytes> summary,
            @Nullable Bytes columns) {
        String keyspace = database.keyspace();
        Bytes key = Part.SUMMARY.key(table.oid());
        return database.computeSeparately(separate -> {
            if (!database.readCatalog(separate).hasRowsOf(table)) return Optional.empty();
            Bytes changed =
                    summary.apply(separate.lock(keyspace, key, KvTransaction.LockMode.EXCLUSIVE));
            separate.put(keyspace, key, changed);
            if (columns != null) separate.put(keyspace, Part.COLUMNS.key(table.oid()), columns);
            return Optional.of(changed);
        });
    }

    /// For statistics from before the table got its placement, or from an earlier release.
    void removeValues(TableDefinition table) {
        String keyspace = database.keyspace();
        Bytes key = Part.COLUMNS.key(table.oid());
        database.runSeparately(separate -> {
            List<ColumnStatistics> stored =
                    ColumnStatisticsCodec.decode(
                            separate.lock(keyspace, key, KvTransaction.LockMode.EXCLUSIVE));
            List<ColumnStatistics> rest =
                    stored.stream().map(ColumnStatistics::withoutValues).toList();
            if (!rest.equals(stored))
                separate.put(keyspace, key, ColumnStatisticsCodec.encode(rest));
        });
    }

    public void remove(int tableOid) {
        database.runSeparately(separate -> {
            for (Part part : Part.values())
                separate.delete(database.keyspace(), part.key(tableOid));
        });
    }

    /// A table's committed rows. Each page or part has a snapshot of its own, so that a slow reader
    /// keeps no old versions alive.
    public ScanSource committedRows(TableDefinition table) {
        if (table.hasCells()) return new AvailableStorage(database, table)::scan;
        Keyspace keyspace = table.storage().keyspace();
        if (!keyspace.transactional())
            return page -> PartitionedScan.read(page, scan -> database.store().scan(scan, null));
        return new ScanSource() {
            @Override
            public KvPage scan(KvScan page) {
                return database.computeSeparately(separate -> separate.scan(page));
            }

            @Override
            public boolean scansAtShards() {
                return database.computeSeparately(
                        separate -> separate.scansAtShards(keyspace.name()));
            }

            @Override
            public KvPendingPart startScan(RowsToRead.Part part) {
                return () ->
                        database.computeSeparately(
                                separate -> separate.startScan(keyspace.name(), part).take());
            }
        };
    }
}
