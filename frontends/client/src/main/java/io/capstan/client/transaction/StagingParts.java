package io.capstan.client.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.request.FreeingPuts;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.Staging;
import io.capstan.core.transaction.TransactionLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Takes the writes, locks and reads out of a transaction's buffer, and divides them into parts
/// that each fit into one step of staging.
final class StagingParts {
    /// So many of a table's first reads stay in the buffer until the commit. A program reads the
    /// versions of its schema first, and may yet leave them out of the checks.
    private static final int KEPT_READS = 64;

    record NumberedWrite(Bytes routingKey, long number, Mutation write) {}

    /// Rows of one table. `unread`: the written keys whose versions it lacks.
    static final class Part {
        final TableBuffer table;
        final ReadWriteSet.Builder rows = new ReadWriteSet.Builder();
        final List<Long> numbers = new ArrayList<>();
        final List<Bytes> unread = new ArrayList<>();
        private long rowCount;
        private long bytes;

        private Part(TableBuffer table) {
            this.table = table;
        }
    }

    private final TransactionBuffer buffer;
    private final boolean checksAllReads;
    private final boolean keepsEarlierReads;
    private final int maxRows;
    private final List<Part> parts = new ArrayList<>();
    private final Map<TableBuffer, List<NumberedWrite>> writes = new LinkedHashMap<>();

    /// The first part of a transaction has one row, and so one shard, which decides. That shard
    /// gets heartbeats before any other one depends on it.
    private final boolean isFirst;

    StagingParts(
            TransactionBuffer buffer, TransactionRequests requests, int maxRows, boolean isFirst) {
        this.buffer = buffer;
        checksAllReads = requests.checksAllReads();
        keepsEarlierReads = requests.options.isolation() != Isolation.READ_COMMITTED;
        this.maxRows = maxRows;
        this.isFirst = isFirst;
        buffer.takeWrites(this::add);
    }

    private void add(TableBuffer table, NumberedWrite write) {
        writes.computeIfAbsent(table, unused -> new ArrayList<>()).add(write);
    }

    /// Adds writes that have not been in the buffer, and that reads do not see yet.
    void addHidden(TableBuffer table, List<Mutation> hidden) {
        long number = buffer.numbers.nextHidden();
        for (Mutation write : hidden) {
            TransactionBuffer.requireValid(write);
            add(table, new NumberedWrite(table.routingKey(write.key()), number, write));
        }
    }

    /// `isLast`: the commit follows, so no read stays.
    List<Part> take(boolean isLast) {
        for (TableBuffer table : buffer.tables()) {
            List<NumberedWrite> its = writes.getOrDefault(table, new ArrayList<>());
            addLockedRows(table, its);
            takeWrites(table, its);
            takeReads(table, isLast ? 0 : KEPT_READS);
        }
        buffer.emptied();
        return parts;
    }

    /// As in a commit, an exclusive lock writes the row's value again, unless there is a write that
    /// no rollback can undo without the lock.
    private static void addLockedRows(TableBuffer table, List<NumberedWrite> writes) {
        Set<Bytes> written = new LinkedHashSet<>();
        for (NumberedWrite each : writes) written.add(each.write().key());
        int place = 0;
        for (Map.Entry<Bytes, TableBuffer.LockedRow> held : table.locked.entrySet()) {
            Bytes key = held.getKey();
            boolean needsValue = place++ < table.locksBeforeSavepoint || !written.contains(key);
            if (needsValue && held.getValue().mode().isExclusive())
                writes.add(
                        new NumberedWrite(
                                table.routingKey(key),
                                Staging.LOCK_NUMBER,
                                keepingLock(TableBuffer.rewrite(key, held.getValue().row()))));
        }
    }

    /// A large deletion locks its next rows first, also on a full disk.
    private static Mutation keepingLock(Mutation rewrite) {
        return rewrite instanceof Mutation.Put put ? FreeingPuts.declare(put) : rewrite;
    }

    /// The version of a row goes with its first write, so that the shard stores no read for it.
    private void takeWrites(TableBuffer table, List<NumberedWrite> all) {
        all.sort(
                Comparator.comparing(NumberedWrite::routingKey)
                        .thenComparingLong(NumberedWrite::number));
        noteStaged(table, all);
        NumberedWrite previous = null;
        for (NumberedWrite each : all) {
            boolean isNewRow = previous == null || !previous.routingKey().equals(each.routingKey());
            if (!isNewRow && Objects.requireNonNull(previous).number() == each.number()) continue;
            previous = each;
            Bytes key = each.write().key();
            Part part = partFor(table, 1, (long) key.length() + ReadWriteSet.bytes(each.write()));
            part.rows.add(each.write());
            part.numbers.add(each.number());

            HybridTime version = table.versions.remove(key);
            if (version != null) part.rows.add(new KeyRead(key, version));
            else if (isNewRow && !table.uncheckedKeys.contains(key)) part.unread.add(key);
        }
    }

    private void noteStaged(TableBuffer table, List<NumberedWrite> writes) {
        List<Bytes> shown = new ArrayList<>();
        List<Bytes> hidden = new ArrayList<>();
        for (NumberedWrite each : writes)
            if (each.number() != Staging.LOCK_NUMBER)
                (buffer.numbers.isHidden(each.number()) ? hidden : shown).add(each.routingKey());
        if (table.staged == null) table.staged = new StagedKeys();
        table.staged.shown.addAll(shown);
        table.staged.hidden.addAll(hidden);
    }

    private void takeReads(TableBuffer table, int keptReads) {
        int kept = 0;
        for (var reads = table.versions.entrySet().iterator(); reads.hasNext(); ) {
            Map.Entry<Bytes, HybridTime> read = reads.next();
            boolean isLocked = table.locked.containsKey(read.getKey());
            if (!isLocked && kept++ < keptReads) continue;
            var version = new KeyRead(read.getKey(), read.getValue());
            if (isLocked || checksAllReads) add(table, version);
            else if (keepsEarlierReads) buffer.keepEarlier(table, version);
            reads.remove();
        }
        table.requiredKeys.forEach(read -> add(table, read));
        for (PageRead page : table.pages) {
            if (checksAllReads || table.requiredPages.contains(page))
                partFor(table, Math.max(1, page.examinedRows()), ReadWriteSet.bytes(page))
                        .rows
                        .add(page);
            else if (keepsEarlierReads) buffer.keepEarlier(table, page);
        }
    }

    private void add(TableBuffer table, KeyRead read) {
        partFor(table, 1, read.key().length()).rows.add(read);
    }

    private Part partFor(TableBuffer table, int rows, long bytes) {
        if (parts.isEmpty() || !hasRoom(parts.getLast(), table, rows, bytes))
            parts.add(new Part(table));
        Part part = parts.getLast();
        part.rowCount += rows;
        part.bytes += bytes;
        return part;
    }

    private boolean hasRoom(Part part, TableBuffer table, int rows, long bytes) {
        return part.table.equals(table)
                && !(isFirst && parts.size() == 1)
                && part.rowCount + rows <= maxRows
                && part.bytes + bytes <= TransactionLimits.MAX_PART_BYTES;
    }
}
