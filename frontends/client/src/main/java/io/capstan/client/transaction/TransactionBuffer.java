package io.capstan.client.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TransactionalTables;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.TransactionLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// What a transaction has read and written in all tables, within its limits, and its savepoints.
final class TransactionBuffer {
    private record UndoRecord(TableBuffer table, Bytes routingKey, @Nullable Mutation before) {}

    /// An entry of a map with the objects around its key and value, and its share of what a leader
    /// on the same node keeps for the lock.
    private static final int ENTRY_BYTES = 192;

    /// About as many reads as a transaction remembers that does not stage. One with more cannot
    /// move its snapshot.
    private static final long MAX_EARLIER_READ_BYTES = 64 << 20;

    Optional<Bytes> clearsUntil = Optional.empty();

    private final Map<TableId, TableBuffer> tables = new LinkedHashMap<>();
    private final List<UndoRecord> undoLog = new ArrayList<>();
    private @Nullable TableBuffer latest;
    private boolean hasSavepoint;
    private int writtenRows;
    private int lockedRows;
    private long lastLockNumber;
    private long writtenBytes;
    private long lockedBytes;
    private int reads;

    /// Those of them that have stayed here when the others were staged.
    private int keptReads;

    final WriteNumbers numbers = new WriteNumbers();

    /// Of the tables' earlier reads. Beyond [#MAX_EARLIER_READ_BYTES] they are all forgotten.
    private long earlierReadBytes;

    private boolean checksAbsentLocks;

    TableBuffer of(TableEntry table) {
        if (latest == null || !latest.table.id().equals(table.id()))
            latest = tables.computeIfAbsent(table.id(), unused -> newBuffer(table));
        return latest;
    }

    /// Also for the tables that the transaction uses later.
    void checkAbsentLocks() {
        checksAbsentLocks = true;
        tables().forEach(table -> table.checksAbsentLocks = true);
    }

    private TableBuffer newBuffer(TableEntry table) {
        TransactionalTables.refusal(table)
                .ifPresent(why -> {
                    throw new TransactionFailure(why);
                });
        TableBuffer buffer = new TableBuffer(table);
        buffer.checksAbsentLocks = checksAbsentLocks;
        return buffer;
    }

    /// By id, so that all transactions lock tables in the same order.
    List<TableBuffer> tables() {
        List<TableBuffer> sorted = new ArrayList<>(tables.values());
        sorted.sort(Comparator.comparing(each -> each.table.id()));
        return sorted;
    }

    boolean hasCommitWaitTable() {
        for (TableBuffer each : tables.values()) if (each.table.policy().commitWait()) return true;
        return false;
    }

    boolean writesOrLocks() {
        return writtenRows + lockedRows > 0;
    }

    long heapBytes() {
        return stageableBytes() + (forgotEarlierReads() ? 0 : earlierReadBytes);
    }

    private long stageableBytes() {
        long entries = (long) writtenRows + lockedRows + reads + undoLog.size();
        return writtenBytes + lockedBytes + entries * ENTRY_BYTES;
    }

    boolean hasReads() {
        return reads > 0 || earlierReadBytes > 0;
    }

    void keepEarlier(TableBuffer table, KeyRead read) {
        if (!forgotEarlierReads()
                && table.earlierVersions.putIfAbsent(read.key(), read.version()) == null)
            countEarlier(read.key().length());
    }

    void keepEarlier(TableBuffer table, PageRead page) {
        if (!forgotEarlierReads() && table.earlierPages.add(page))
            countEarlier(ReadWriteSet.bytes(page));
    }

    private void countEarlier(long bytes) {
        earlierReadBytes += ENTRY_BYTES + bytes;
        if (!forgotEarlierReads()) return;
        for (TableBuffer table : tables.values()) {
            table.earlierVersions.clear();
            table.earlierPages.clear();
        }
    }

    boolean forgotEarlierReads() {
        return earlierReadBytes > MAX_EARLIER_READ_BYTES;
    }

    /// Counts a read, and returns whether it can still be remembered. Reading on is allowed, but
    /// what was read can then no longer be checked.
    boolean countRead() {
        if (remembersAllReads()) reads++;
        return remembersAllReads();
    }

    boolean remembersAllReads() {
        return reads <= TransactionLimits.MAX_ROWS;
    }

    void requireAllReads() {
        if (!remembersAllReads())
            throw tooLarge(
                    "depends on more than " + TransactionLimits.MAX_ROWS + " keys and pages");
    }

    static void requireValid(Mutation write) {
        RequestLimits.writeRefusal(write)
                .ifPresent(why -> {
                    throw new TransactionFailure(why);
                });
    }

    void write(TableBuffer table, Mutation write) {
        requireValid(write);
        Bytes routingKey = table.routingKey(write.key());
        Mutation before = table.writes.put(routingKey, write);
        writtenBytes += ReadWriteSet.bytes(write);
        if (before == null) writtenRows++;
        // A replaced value that a savepoint keeps still takes memory.
        if (hasSavepoint) undoLog.add(new UndoRecord(table, routingKey, before));
        else if (before != null) writtenBytes -= ReadWriteSet.bytes(before);
        requireWithinLimits("writes", writtenRows, writtenBytes);
    }

    void lock(TableBuffer table, Bytes key, TableBuffer.LockedRow row) {
        TableBuffer.LockedRow weaker = table.locked.put(key, row);
        if (weaker != null) {
            row.number = weaker.number;
            row.requests = weaker.requests;
            noteLockChange(table, key, weaker.mode());
            return;
        }
        row.number = ++lastLockNumber;
        lockedBytes += bytes(key, row);
        requireWithinLimits("locks", ++lockedRows, lockedBytes);
    }

    void noteLockChange(TableBuffer table, Bytes key, @Nullable LockMode before) {
        table.lockChanges.add(new TableBuffer.LockChange(++lastLockNumber, key, before));
    }

    /// Separates the locks so far from later ones.
    long lockMark() {
        return lastLockNumber;
    }

    void unlock(TableBuffer table, Bytes key) {
        TableBuffer.LockedRow row = table.locked.remove(key);
        if (row == null) return;
        lockedRows--;
        lockedBytes -= bytes(key, row);
    }

    private static int bytes(Bytes key, TableBuffer.LockedRow row) {
        return key.length() + row.row().map(found -> found.value().length()).orElse(0);
    }

    void forgetLocks() {
        for (TableBuffer table : tables.values()) {
            table.locked.keySet().forEach(table.versions::remove);
            table.locked.clear();
            table.lockChanges.removeIf(change -> change.before() != null);
        }
        lockedRows = 0;
        lockedBytes = 0;
    }

    private static void requireWithinLimits(String verb, int rows, long bytes) {
        if (rows > TransactionLimits.MAX_ROWS)
            throw tooLarge(verb + " more than " + TransactionLimits.MAX_ROWS + " rows");
        if (bytes > TransactionLimits.MAX_BYTES)
            throw tooLarge(verb + " more than " + (TransactionLimits.MAX_BYTES >> 20) + " MiB");
    }

    static TransactionFailure tooLarge(String what) {
        return new TransactionFailure(
                ErrorCode.TRANSACTION_TOO_LARGE,
                "the transaction "
                        + what
                        + " and was rolled back; split it into several transactions");
    }

    /// The number of writes to keep when rolling back to this point.
    int mark() {
        hasSavepoint = true;
        if (!undoLog.isEmpty()) numbers.marks.set(undoLog.size());
        for (TableBuffer table : tables.values()) table.locksBeforeSavepoint = table.locked.size();
        return undoLog.size();
    }

    /// The last write before a mark, by which a savepoint notices that it was itself undone.
    Object writeBefore(int mark) {
        return mark == 0 || mark > undoLog.size() ? this : undoLog.get(mark - 1);
    }

    void undoTo(int mark) {
        while (undoLog.size() > mark) {
            UndoRecord undo = undoLog.removeLast();
            Mutation before = undo.before();
            Mutation undone =
                    before == null
                            ? undo.table().writes.remove(undo.routingKey())
                            : undo.table().writes.put(undo.routingKey(), before);
            writtenBytes -= ReadWriteSet.bytes(Objects.requireNonNull(undone));
            if (before == null) writtenRows--;
        }
    }

    /// Whether it has more writes, locks or new reads than `rows`, or half of the bytes that it
    /// may.
    boolean isLargerThan(int rows) {
        return Math.max(
                                Math.max(undoLog.size(), writtenRows),
                                Math.max(lockedRows, reads - keptReads))
                        > rows
                || stageableBytes() > TransactionLimits.MAX_BYTES / 2;
    }

    /// Removes the writes. For each savepoint, `taker` gets what the keys had before the next one.
    void takeWrites(BiConsumer<TableBuffer, StagingParts.NumberedWrite> taker) {
        int places = undoLog.size();
        while (!undoLog.isEmpty()) {
            int mark = Math.max(0, numbers.marks.previousSetBit(undoLog.size() - 1));
            for (UndoRecord each : undoLog.subList(mark, undoLog.size()))
                taker.accept(
                        each.table(),
                        numbered(each.table(), each.routingKey(), numbers.first + mark));
            undoTo(mark);
        }
        for (TableBuffer table : tables.values())
            for (Bytes routingKey : table.writes.keySet())
                taker.accept(table, numbered(table, routingKey, WriteNumbers.BEFORE_SAVEPOINTS));
        numbers.skip(places);
        hasSavepoint = true;
    }

    private static StagingParts.NumberedWrite numbered(
            TableBuffer table, Bytes routingKey, long number) {
        return new StagingParts.NumberedWrite(
                routingKey, number, Objects.requireNonNull(table.writes.get(routingKey)));
    }

    /// All but the remaining versions of keys was taken for staging.
    void emptied() {
        reads = 0;
        for (TableBuffer table : tables.values()) {
            reads += table.versions.size();
            table.writes.clear();
            table.uncheckedKeys.clear();
            table.locked.clear();
            table.lockChanges.removeIf(change -> change.before() != null);
            table.locksBeforeSavepoint = 0;
            table.pages.clear();
            table.requiredPages.clear();
            table.requiredKeys.clear();
        }
        keptReads = reads;
        writtenRows = 0;
        lockedRows = 0;
        writtenBytes = 0;
        lockedBytes = 0;
    }

    /// From now on reads see all staged writes that are not undone.
    void showHidden() {
        numbers.showHidden();
        for (TableBuffer table : tables.values())
            if (table.staged != null) table.staged.showHidden();
    }
}
