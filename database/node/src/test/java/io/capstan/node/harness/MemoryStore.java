package io.capstan.node.harness;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// A store in memory. A crash returns it to its last completed flush.
public final class MemoryStore implements KvStore {
    /// A requested flush that is not complete.
    record PendingFlush(long ticket, TreeMap<Bytes, Bytes> content) {}

    private TreeMap<Bytes, Bytes> rows = new TreeMap<>();
    private TreeMap<Bytes, Bytes> durable = new TreeMap<>();
    private final List<PendingFlush> flushes = new ArrayList<>();
    private final List<MemoryCursor> cursorsOnRows = new ArrayList<>();
    private long unflushed;
    private boolean stalled;
    private boolean full;
    private int openSnapshots;
    private long visited;

    /// From now on the store accepts no batch, or does again.
    public void stall(boolean isStalled) {
        stalled = isStalled;
    }

    public void setFull(boolean isFull) {
        full = isFull;
    }

    /// How many rows cursors have moved to.
    public long visited() {
        return visited;
    }

    /// The number of all rows, of any kind.
    public int size() {
        return rows.size();
    }

    List<PendingFlush> takeFlushes() {
        List<PendingFlush> taken = List.copyOf(flushes);
        flushes.clear();
        return taken;
    }

    void complete(PendingFlush flush) {
        durable = flush.content();
    }

    void restoreFrom(MemoryStore other) {
        durable = other.durable;
        crash();
    }

    void crash() {
        flushes.clear();
        rows = new TreeMap<>(durable);
        unflushed = 0;
        openSnapshots = 0;
    }

    @Override
    public View latest() {
        return new MemorySnapshot(rows, () -> {});
    }

    @Override
    public Snapshot snapshot() {
        openSnapshots++;
        return new MemorySnapshot(new TreeMap<>(rows), () -> openSnapshots--);
    }

    /// The number of snapshots that are not closed.
    public int openSnapshots() {
        return openSnapshots;
    }

    @Override
    public WriteResult write(KvBatch batch) {
        if (stalled) return WriteResult.STALLED;
        if (full) return WriteResult.FULL;
        cursorsOnRows.forEach(MemoryCursor::copyRest);
        cursorsOnRows.clear();
        for (KvBatch.Change change : batch.changes()) {
            switch (change) {
                case KvBatch.Change.Put put -> rows.put(put.key(), put.value());
                case KvBatch.Change.Delete delete -> rows.remove(delete.key());
                case KvBatch.Change.DeleteRange range ->
                        rows.subMap(range.from(), true, range.until(), false).clear();
            }
        }
        unflushed += batch.bytes();
        return WriteResult.DONE;
    }

    @Override
    public void flush(long ticket) {
        unflushed = 0;
        flushes.add(new PendingFlush(ticket, new TreeMap<>(rows)));
    }

    @Override
    public long unflushedBytes() {
        return unflushed;
    }

    private final class MemorySnapshot implements Snapshot {
        private final NavigableMap<Bytes, Bytes> rows;
        private final Runnable end;

        MemorySnapshot(NavigableMap<Bytes, Bytes> rows, Runnable end) {
            this.rows = rows;
            this.end = end;
        }

        @Override
        public Optional<Bytes> get(Bytes key) {
            return Optional.ofNullable(rows.get(key));
        }

        @Override
        public Cursor scan(Bytes from, Bytes until) {
            return new MemoryCursor(
                    until.isEmpty() ? rows.tailMap(from) : rows.subMap(from, until));
        }

        @Override
        public void close() {
            end.run();
        }
    }

    private final class MemoryCursor implements Cursor {
        private Iterator<Map.Entry<Bytes, Bytes>> rest;
        private Bytes key = Bytes.EMPTY;
        private Bytes value = Bytes.EMPTY;

        MemoryCursor(Map<Bytes, Bytes> range) {
            rest = range.entrySet().iterator();
            cursorsOnRows.add(this);
        }

        /// Later writes do not show in the cursor.
        void copyRest() {
            List<Map.Entry<Bytes, Bytes>> copy = new ArrayList<>();
            rest.forEachRemaining(row -> copy.add(Map.entry(row.getKey(), row.getValue())));
            rest = copy.iterator();
        }

        @Override
        public boolean next() {
            if (!rest.hasNext()) return false;
            Map.Entry<Bytes, Bytes> row = rest.next();
            key = row.getKey();
            value = row.getValue();
            visited++;
            return true;
        }

        @Override
        public Bytes key() {
            return key;
        }

        @Override
        public Bytes value() {
            return value;
        }

        @Override
        public void close() {
            cursorsOnRows.remove(this);
        }
    }
}
