package io.capstan.node.recovery;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A store that keeps its writes in memory, on top of another one that it only reads. So a recovery
/// can be tried out, and then be written as one batch. No cursor may be open during a write.
final class DraftStore implements KvStore, KvStore.View {
    private final KvStore base;
    private final NavigableMap<Bytes, Optional<Bytes>> changed = new TreeMap<>();
    private final List<KvBatch.Change.DeleteRange> deletedRanges = new ArrayList<>();
    private final KvBatch all = new KvBatch();

    DraftStore(KvStore base) {
        this.base = base;
    }

    /// Everything written so far.
    KvBatch asBatch() {
        return all;
    }

    @Override
    public WriteResult write(KvBatch batch) {
        for (KvBatch.Change change : batch.changes())
            switch (change) {
                case KvBatch.Change.Put put -> changed.put(put.key(), Optional.of(put.value()));
                case KvBatch.Change.Delete delete -> changed.put(delete.key(), Optional.empty());
                case KvBatch.Change.DeleteRange range -> {
                    changed.subMap(range.from(), range.until()).clear();
                    deletedRanges.add(range);
                }
            }
        all.addAll(batch);
        return WriteResult.DONE;
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        Optional<Bytes> own = changed.get(key);
        if (own != null) return own;
        return endOfDeletedRange(key).isPresent() ? Optional.empty() : base.latest().get(key);
    }

    private Optional<Bytes> endOfDeletedRange(Bytes key) {
        for (KvBatch.Change.DeleteRange range : deletedRanges)
            if (range.from().compareTo(key) <= 0 && key.compareTo(range.until()) < 0)
                return Optional.of(range.until());
        return Optional.empty();
    }

    @Override
    public Cursor scan(Bytes from, Bytes until) {
        return new MergingCursor(from, until);
    }

    @Override
    public View latest() {
        return this;
    }

    @Override
    public Snapshot snapshot() {
        throw Invariant.violation("a draft has no snapshots");
    }

    @Override
    public void flush(long ticket) {
        throw Invariant.violation("a draft cannot be flushed");
    }

    @Override
    public long unflushedBytes() {
        return all.bytes();
    }

    private final class MergingCursor implements Cursor {
        private final Bytes until;
        private Cursor stored;
        private boolean hasStored;
        private @Nullable Bytes nextChanged;
        private Bytes key = Bytes.EMPTY;
        private Bytes value = Bytes.EMPTY;

        MergingCursor(Bytes from, Bytes until) {
            this.until = until;
            stored = base.latest().scan(from, until);
            nextChanged = changed.ceilingKey(from);
            advanceStored();
        }

        private boolean isInRange(Bytes candidate) {
            return until.isEmpty() || candidate.compareTo(until) < 0;
        }

        private void advanceStored() {
            for (hasStored = stored.next(); hasStored; hasStored = stored.next()) {
                Optional<Bytes> end = endOfDeletedRange(stored.key());
                if (end.isEmpty()) return;
                if (!isInRange(end.get())) break;
                stored.close();
                stored = base.latest().scan(end.get(), until);
            }
            hasStored = false;
        }

        @Override
        public boolean next() {
            while (nextChanged != null
                    && isInRange(nextChanged)
                    && (!hasStored || nextChanged.compareTo(stored.key()) <= 0)) {
                key = nextChanged;
                nextChanged = changed.higherKey(key);
                if (hasStored && stored.key().equals(key)) advanceStored();
                Optional<Bytes> own = get(key);
                if (own.isEmpty()) continue;
                value = own.get();
                return true;
            }
            if (!hasStored) return false;
            key = stored.key();
            value = stored.value();
            advanceStored();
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
            stored.close();
        }
    }
}
