package io.capstan.backup.cluster;

import io.capstan.backup.BackupException;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.client.net.TablesById;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.ScanPage;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.sql.layout.CatalogRestore;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.VersionCopy;
import io.capstan.sql.schema.compat.PublicKeyValueTables;
import io.capstan.sqlstore.LeaseRecall;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A SQL database that a restore has closed. It runs the steps of [CatalogRestore].
///
/// Invariant: each of its transactions commits only while the database has this restore's mark. So
/// of two restores the later one wins, however long the other was delayed. A [WriteLease] does the
/// same for its blocks.
public final class SqlDatabase {
    /// Not serializable, because sequences and advisory locks may still change the scanned rows.
    private static final TransactionOptions STEP =
            TransactionOptions.DEFAULT.withIsolation(Isolation.READ_COMMITTED);

    /// Fewer rows are written in a transaction, so that a small restore needs no lease.
    private static final int MIN_BLOCK_ROWS = 256;

    private final CapstanClient client;
    private final Table main;
    private final WriteLease lease;
    private volatile Bytes mark = Bytes.EMPTY;

    public SqlDatabase(CapstanClient client, String name) {
        this.client = client;
        this.main = client.table(name);
        lease =
                new WriteLease(
                        client,
                        main,
                        work ->
                                client.transact(tx -> {
                                    requireMark(
                                            tx.get(main, StoredCatalog.RESTORE_MARK).orElse(null));
                                    return work.apply(tx);
                                }));
    }

    public StoredCatalog read() {
        return client.transact(
                TransactionOptions.READ_ONLY.asLinearizable(),
                tx -> SavedSqlCatalog.read(tx, main));
    }

    public boolean hasLargeObjects() {
        ScanPage first =
                client.transact(
                        TransactionOptions.READ_ONLY.asLinearizable(),
                        tx ->
                                tx.page(
                                        main,
                                        LargeObject.PREFIX,
                                        LargeObject.PREFIX.prefixEnd(),
                                        1,
                                        Bytes.EMPTY));
        return !first.rows().isEmpty() || !first.more().isEmpty();
    }

    /// Waits for a running schema change, for as long as a transaction may.
    public void close() {
        mark = Bytes.EMPTY;
        mark = step(CatalogRestore::close);
    }

    public void reopen() {
        if (mark.isEmpty()) return;
        mark =
                step(restore -> {
                    restore.reopen();
                    if (restore.present().stage() == StoredCatalog.Stage.CLOSED)
                        keepDefault(restore.present(), restore);
                    return Bytes.EMPTY;
                });
    }

    /// First drops the tables that a cleaner may be about to drop. If the restore needs one, it
    /// creates it again, and the cleaner's request for the old id is refused.
    public void beginOverwriting() {
        lease.awaitEarlier(
                tables().stream().filter(table -> table.policy().has(Trait.TRANSACTIONS)).toList());
        StoredCatalog present = read();
        for (TableEntry table : tables())
            if (present.garbage().containsValue(table.name())
                    && !present.keyspaces().contains(table.name())) drop(table);
        mark = step(CatalogRestore::beginOverwriting);
    }

    /// Drops one of the database's other tables, unless another restore has taken over.
    public void drop(TableEntry table) {
        var _ = step(_ -> mark);
        new TablesById(client).drop(table);
    }

    /// The tables that `saved` does not need stay for their `version_age`, for an undo.
    public void publish(StoredCatalog saved) {
        Set<String> used = saved.keyspaces();
        List<TableEntry> unused =
                tables().stream().filter(table -> !used.contains(table.name())).toList();
        long keepMicros = main.policy().versionAge().toMillis() * 1000;
        boolean recordsGains = Snapshot.clusterVersion(client) >= Feature.RIGHTS_HISTORY.since();
        mark =
                step(restore -> {
                    Map<String, Long> until = new TreeMap<>();
                    unused.forEach(
                            table -> until.put(table.name(), restore.unixMicros() + keepMicros));
                    restore.publish(
                            recordsGains ? saved.withGainsOver(restore.present()) : saved, until);
                    keepDefault(saved, restore);
                    return Bytes.EMPTY;
                });
    }

    /// A catalog that was never written has the cluster's default for [PublicKeyValueTables], and
    /// would lose that with the version that a restore gives it.
    private void keepDefault(StoredCatalog stored, CatalogRestore restore) {
        if (stored.isInitial() && client.systemTable().get(CatalogKeys.FIRST_VERSION).isPresent())
            restore.writeEntry(PublicKeyValueTables.OFF);
    }

    BlockExpiry expiry() {
        return new BlockExpiry(lease.end());
    }

    /// Writes rows of one of the database's `raft` tables.
    CompletionStage<?> write(Table table, List<Mutation> rows) {
        if (rows.size() >= MIN_BLOCK_ROWS) return table.command(expiry().block(rows));
        return client.transactAsync(
                TransactionOptions.DEFAULT,
                tx ->
                        tx.getAllAsync(main, List.of(StoredCatalog.RESTORE_MARK))
                                .thenApply(found -> {
                                    requireMark(found.get(StoredCatalog.RESTORE_MARK));
                                    for (Mutation row : rows)
                                        write(
                                                tx,
                                                table,
                                                row.key(),
                                                row instanceof Mutation.Put put
                                                        ? put.value()
                                                        : null);
                                    return true;
                                }));
    }

    private List<TableEntry> tables() {
        return client.tables().stream()
                .filter(table -> TableSelection.nameFor(table.name()).equals(main.name()))
                .toList();
    }

    private Bytes step(Function<CatalogRestore, Bytes> step) {
        return client.transact(
                STEP,
                tx -> {
                    var _ = tx.getForUpdate(main, StorageKeys.SCHEMA_GATE);
                    var _ = tx.getForUpdate(main, StorageKeys.CATALOG_VERSION);
                    new LeaseRecall(client, main).before(tx);
                    Row found = tx.getForUpdate(main, StoredCatalog.RESTORE_MARK).orElse(null);
                    if (!mark.isEmpty()) requireMark(found);
                    Map<String, Table> tables = new TreeMap<>();
                    tables().forEach(table -> tables.put(table.name(), client.table(table.name())));
                    tx.beginStatement();
                    Map<Bytes, Row> own = SavedSqlCatalog.rows(tx, main);
                    StoredCatalog present = SavedSqlCatalog.of(main, own);
                    requireSameName(present, tables.get(main.name()));
                    return step.apply(
                            new CatalogRestore(
                                    present,
                                    (name, key, value) -> {
                                        Table table = tables.get(name);
                                        if (table == null) return;
                                        write(tx, table, key, value);
                                        if (VersionCopy.isOriginal(key))
                                            deleteCopies(tx, table, key, own);
                                    },
                                    tx.id().startMillis() * 1000));
                });
    }

    /// `own`: the engine's rows in the main table, as the transaction has read them.
    private void deleteCopies(Transaction tx, Table table, Bytes original, Map<Bytes, Row> own) {
        Bytes key = VersionCopy.listKey(original);
        Row list =
                table.id().equals(main.id())
                        ? own.get(key)
                        : tx.lock(table, List.of(key), LockMode.SHARED, WaitPolicy.WAIT)
                                .rows()
                                .get(key);
        if (table.id().equals(main.id()))
            tx.requireVersion(table, key, list == null ? HybridTime.ZERO : list.version());
        if (list == null) return;
        VersionCopy.listedIn(list.value()).forEach(copy -> tx.delete(table, copy));
        tx.delete(table, key);
    }

    private static void write(Transaction tx, Table table, Bytes key, @Nullable Bytes value) {
        if (value == null) tx.delete(table, key);
        else tx.put(table, key, value);
    }

    private void requireMark(@Nullable Row found) {
        if (found == null || !Objects.equals(found.value(), mark))
            throw new BackupException(
                    "another restore of %s has begun, so this one stops", main.name());
    }

    private void requireSameName(StoredCatalog present, @Nullable Table now) {
        if (present.pendingName().isPresent() || now == null || !now.id().equals(main.id()))
            throw new BackupException(
                    "%s is being renamed or dropped; finish that statement first", main.name());
    }
}
