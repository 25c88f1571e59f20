package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An in-memory store for tests. Snapshots are copies of its map.
final class MemoryStore implements KvStore {
    private final class MapSnapshot implements Snapshot {
        private final NavigableMap<Bytes, Bytes> rows;

        MapSnapshot(NavigableMap<Bytes, Bytes> rows) {
            this.rows = rows;
        }

        @Override
        public Optional<Bytes> get(Bytes key) {
            movedBytes += rows.getOrDefault(key, Bytes.EMPTY).length();
            return Optional.ofNullable(rows.get(key));
        }

        @Override
        public Cursor scan(Bytes from, Bytes until) {
            return new MapCursor(rows, from, until);
        }

        @Override
        public void close() {}
    }

    /// Looks every row up by the one before, so that opening a cursor costs nothing.
    private final class MapCursor implements Cursor {
        private final NavigableMap<Bytes, Bytes> rows;
        private final Bytes until;
        private Map.@Nullable Entry<Bytes, Bytes> following;
        private Map.Entry<Bytes, Bytes> at = Map.entry(Bytes.EMPTY, Bytes.EMPTY);

        MapCursor(NavigableMap<Bytes, Bytes> rows, Bytes from, Bytes until) {
            this.rows = rows;
            this.until = until;
            following = rows.ceilingEntry(from);
        }

        @Override
        public boolean next() {
            Map.Entry<Bytes, Bytes> found = following;
            if (found == null || (!until.isEmpty() && found.getKey().compareTo(until) >= 0))
                return false;
            at = found;
            following = rows.higherEntry(found.getKey());
            visited++;
            return true;
        }

        @Override
        public Bytes key() {
            return at.getKey();
        }

        @Override
        public Bytes value() {
            movedBytes += at.getValue().length();
            return at.getValue();
        }

        @Override
        public void close() {}
    }

    final TreeMap<Bytes, Bytes> rows = new TreeMap<>();

    /// How many rows cursors have moved to.
    long visited;

    /// The bytes of the values that were read or written.
    long movedBytes;

    /// Whether it has a view of what is in memory, which is everything.
    boolean showsMemory;

    @Override
    public Optional<View> inMemory() {
        return showsMemory ? Optional.of(latest()) : Optional.empty();
    }

    @Override
    public View latest() {
        return new MapSnapshot(rows);
    }

    @Override
    public Snapshot snapshot() {
        return new MapSnapshot(new TreeMap<>(rows));
    }

    @Override
    public WriteResult write(KvBatch batch) {
        movedBytes += batch.bytes();
        for (KvBatch.Change change : batch.changes())
            switch (change) {
                case KvBatch.Change.Put put -> rows.put(put.key(), put.value());
                case KvBatch.Change.Delete delete -> rows.remove(delete.key());
                case KvBatch.Change.DeleteRange range ->
                        rows.subMap(range.from(), range.until()).clear();
            }
        return WriteResult.DONE;
    }

    @Override
    public void flush(long ticket) {}

    @Override
    public long unflushedBytes() {
        return 0;
    }
}
