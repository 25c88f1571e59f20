package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads, writes and deletes chunks in one transaction.
///
/// New chunks go straight to the store's transaction, since nobody finds them before their row. Old
/// ones are deleted only with the commit, so RETURNING, triggers and cursors can still read them.
public final class TransactionChunks {
    /// After so many bytes of new chunks the transaction stages its writes. Prepared writes would
    /// lie in the memory of every replica.
    private static final int STAGING_BYTES = 4 << 20;

    /// An entry of the undo log, with what it undoes.
    private static final int UNDO_BYTES = 256;

    private record Discarded(String keyspace, ChunkedValue value) {}

    private final SqlTransaction transaction;
    private final Set<Integer> storageWithReferences = new TreeSet<>();
    private final List<Discarded> discarded = new ArrayList<>();
    private int undoEntries;
    private long unstagedBytes;

    TransactionChunks(SqlTransaction transaction) {
        this.transaction = transaction;
    }

    /// The transaction may change a row of the table that refers to chunks.
    public void noteReferences(TableDefinition table) {
        transaction.database().waitLimit().requireThread();
        storageWithReferences.add(table.storage().id());
    }

    boolean hasNotedReferences(TableDefinition table) {
        return storageWithReferences.contains(table.storage().id());
    }

    /// A locked row may be newer than the snapshot, and so may its chunks.
    List<@Nullable Bytes> read(String keyspace, List<Bytes> keys) {
        List<@Nullable Bytes> chunks = transaction.store().getUnchecked(keyspace, keys, false);
        if (!chunks.contains(null) || !transaction.writesOrLocks()) return chunks;
        return requireAll(transaction.store().getUnchecked(keyspace, keys, true));
    }

    /// For chunks that were not read in the snapshot of their row.
    static List<@Nullable Bytes> requireAll(List<@Nullable Bytes> chunks) {
        if (!chunks.contains(null)) return chunks;
        throw new KvException(
                KvException.Kind.SERIALIZATION,
                "a large value was replaced while it was read; if that repeats, run CHECK TABLE");
    }

    public void write(String keyspace, Bytes key, Bytes chunk) {
        transaction.store().put(keyspace, key, chunk);
        unstagedBytes += chunk.length();
        if (unstagedBytes < STAGING_BYTES) return;
        unstagedBytes = 0;
        transaction.database().waitLimit().check();
        transaction
                .store()
                .staging()
                .filter(staging -> staging.thresholdRows() > 0)
                .ifPresent(staging ->
                        staging.stageHidden(
                                keyspace, Collections.<Bytes, @Nullable Bytes>emptyMap()));
    }

    /// Its row no longer refers to the value.
    public void discard(String keyspace, ChunkedValue value) {
        discarded.add(new Discarded(keyspace, value));
        onRollback(discarded::removeLast);
    }

    public boolean hasDiscarded() {
        return !discarded.isEmpty();
    }

    public void onRollback(Runnable undo) {
        undoEntries++;
        transaction.undo.addChange(() -> {
            undoEntries--;
            undo.run();
        });
    }

    long heapBytes() {
        return (long) UNDO_BYTES * undoEntries;
    }

    boolean hasWorkAtCommit() {
        return undoEntries > 0;
    }

    void beforeCommit() {
        for (Discarded each : discarded)
            for (Bytes key : each.value().keys())
                transaction.store().deleteUnchecked(each.keyspace(), key);
    }
}
