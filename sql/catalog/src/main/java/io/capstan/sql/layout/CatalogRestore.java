package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StoredCatalog.Stage;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.TableDefinition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What a restore writes to the engine's own rows. Each step is one transaction, in which `present`
/// was read: [#close], then [#beginOverwriting], and after the rows [#publish].
///
/// Invariants
/// 1. From [#close] on no statement loads the catalog, no writer commits and no cleaner deletes.
/// 2. Nothing that a session or node remembers from before is valid after [#publish]: the catalog
///    and every table have a new version, every sequence has a new counter, and ids only grow.
///    Saved version rows, fences and owners of locks are never restored.
public record CatalogRestore(StoredCatalog present, Writes writes, long unixMicros) {
    /// Counters of restored sequences have ids from here up, which no database reaches by itself.
    /// They follow the clock, so that two copies of one backup differ too.
    private static final int FIRST_COUNTER_ID = 1 << 30;

    /// The writes of the transaction; a null value deletes. Those for a keyspace that no longer
    /// exists are ignored.
    public interface Writes {
        void write(String keyspace, Bytes key, @Nullable Bytes value);
    }

    /// Returns the mark that says that this restore has the database.
    public Bytes close() {
        if (present.catalog().version() == 0) present.catalog().entries().forEach(this::writeEntry);
        for (TableDefinition table : present.catalog().tables())
            writeVersionRow(table, Bytes.ofLong(version()));
        write(StorageKeys.CLEANER_EPOCH, null);
        return mark(present.stage() == Stage.OVERWRITING ? Stage.OVERWRITING : Stage.CLOSED);
    }

    /// Undoes [#close].
    public void reopen() {
        if (present.stage() != Stage.CLOSED) return;
        for (TableDefinition table : present.catalog().tables())
            writeVersionRow(table, Bytes.ofLong(table.version()));
        write(StoredCatalog.RESTORE_MARK, null);
    }

    /// Returns the new mark.
    public Bytes beginOverwriting() {
        deleteGarbageRecords();
        return mark(Stage.OVERWRITING);
    }

    /// Replaces the catalog by the saved one. The other keyspaces of the database come with the
    /// time until which an undo may want it.
    public void publish(StoredCatalog saved, Map<String, Long> unusedUntilMicros) {
        present.catalog()
                .entries()
                .forEach(entry -> write(StorageKeys.catalogEntry(entry.oid()), null));
        present.catalog().tables().forEach(table -> writeVersionRow(table, null));
        deleteUnusedCounters();
        deleteGarbageRecords();
        long counters = 0;
        for (CatalogEntry entry : saved.catalog().entries()) {
            if (entry instanceof TableDefinition table) publish(table);
            else if (entry instanceof SequenceDefinition sequence)
                publish(sequence, saved.counter(sequence), counters++);
            else writeEntry(entry);
        }
        Set<String> used = saved.keyspaces();
        saved.garbage()
                .forEach((id, keyspace) -> {
                    if (used.contains(keyspace))
                        write(StorageKeys.garbage(id), Bytes.utf8(keyspace));
                });
        unusedUntilMicros.forEach(
                (keyspace, micros) -> write(StorageKeys.retired(keyspace), Bytes.ofLong(micros)));
        write(StorageKeys.SETTINGS, saved.row(StorageKeys.SETTINGS));
        for (Bytes prefix :
                List.of(
                        StorageKeys.STATISTICS_SUMMARIES,
                        StorageKeys.COLUMN_STATISTICS,
                        StorageKeys.BATCH_RUNS)) {
            present.rows(prefix).keySet().forEach(key -> write(key, null));
            saved.rows(prefix).forEach(this::write);
        }
        restoreIdentity(saved.row(DatabaseIdentity.KEY));
        if (OnPartition.hasSides(present.catalog()) || OnPartition.hasSides(saved.catalog()))
            write(StorageKeys.LAST_RESTORE, Bytes.ofLong(version()));
        keepLarger(StorageKeys.NEXT_ID, saved);
        keepLarger(StorageKeys.TRANSACTION_NUMBER, saved);
        write(StorageKeys.CATALOG_VERSION, Bytes.ofLong(version()));
        write(StoredCatalog.RESTORE_MARK, null);
        if (present.row(StoredCatalog.WRITE_LEASE) != null) write(StoredCatalog.WRITE_LEASE, null);
    }

    /// That of another name counts once the copy is renamed to take the original's place.
    private void restoreIdentity(@Nullable Bytes saved) {
        if (saved == null) return;
        if (present.row(DatabaseIdentity.KEY) == null
                || KeyspaceNames.databaseOf(present.keyspace())
                        .flatMap(name -> DatabaseIdentity.in(saved, name))
                        .isPresent()) write(DatabaseIdentity.KEY, saved);
    }

    private void keepLarger(Bytes counter, StoredCatalog saved) {
        Bytes then = saved.row(counter);
        Bytes now = present.row(counter);
        if (then != null && (now == null || then.longAt(0) > now.longAt(0))) write(counter, then);
    }

    private void publish(TableDefinition table) {
        writeEntry(StoredCatalog.withIndexesToFill(table).withVersion(version()));
        writeVersionRow(table, Bytes.ofLong(version()));
    }

    private void publish(SequenceDefinition sequence, @Nullable Bytes counter, long position) {
        int id = FIRST_COUNTER_ID + (int) ((version() + position) % FIRST_COUNTER_ID);
        writeEntry(sequence.restarted(id, sequence.firstValue()));
        write(StorageKeys.sequenceCounter(id), counter);
    }

    /// The counters of the replaced catalog stay until the next restore. A statement that began
    /// before this one would otherwise start its sequence again.
    private void deleteUnusedCounters() {
        Bytes sample = StorageKeys.sequenceCounter(0);
        Set<Bytes> keys =
                new TreeSet<>(
                        present.rows(sample.slice(0, sample.length() - Integer.BYTES)).keySet());
        for (SequenceDefinition sequence : present.catalog().sequences())
            keys.remove(StorageKeys.sequenceCounter(sequence.counterId()));
        keys.forEach(key -> write(key, null));
    }

    private void deleteGarbageRecords() {
        for (Bytes prefix :
                List.of(StorageKeys.GARBAGE, StorageKeys.RETIRED, StorageKeys.INDEX_BUILDS))
            present.rows(prefix).keySet().forEach(key -> write(key, null));
    }

    private Bytes mark(Stage stage) {
        Bytes mark = StoredCatalog.mark(stage, version());
        write(StorageKeys.CATALOG_VERSION, Bytes.ofLong(version()));
        write(StoredCatalog.RESTORE_MARK, mark);
        return mark;
    }

    private long version() {
        return Math.max(present.catalog().version() + 1, unixMicros);
    }

    public void writeEntry(CatalogEntry entry) {
        write(StorageKeys.catalogEntry(entry.oid()), CatalogCodec.encode(entry));
    }

    private void writeVersionRow(TableDefinition table, @Nullable Bytes value) {
        if (!TableVersionRow.existsFor(table)) return;
        TableVersionRow row = TableVersionRow.of(table);
        writes.write(row.keyspace(), row.key(), value);
        writes.write(row.keyspace(), row.predecessor().key(), null);
    }

    private void write(Bytes key, @Nullable Bytes value) {
        writes.write(present.keyspace(), key, value);
    }
}
