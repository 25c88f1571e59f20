package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.core.port.KvStore;
import io.capstan.server.port.PortFailure;
import java.util.Optional;
import java.util.Set;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/// Reads the newest state.
class RocksView implements KvStore.View {
    private final RocksDB db;
    private final ReadOptions reads;
    private final IteratorPool iterators;
    private final Set<RocksStore.Resource> open;

    RocksView(
            RocksDB db, ReadOptions reads, IteratorPool iterators, Set<RocksStore.Resource> open) {
        this.db = db;
        this.reads = reads;
        this.iterators = iterators;
        this.open = open;
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        try {
            return Optional.ofNullable(db.get(reads, key.toArray())).map(Bytes::wrap);
        } catch (RocksDBException e) {
            throw new PortFailure("cannot read the store: " + e.getMessage(), e);
        }
    }

    @Override
    public KvStore.Cursor scan(Bytes from, Bytes until) {
        long seen = iterators.version();
        return new RocksCursor(
                iterators.acquire(), from, until, used -> iterators.release(used, seen), open);
    }

    /// Reads the state of one moment.
    static final class SnapshotView extends RocksView
            implements KvStore.Snapshot, RocksStore.Resource {
        private final RocksDB db;
        private final Snapshot snapshot;
        private final ReadOptions reads;
        private final IteratorPool iterators;
        private final Set<RocksStore.Resource> open;

        static SnapshotView of(RocksDB db, Set<RocksStore.Resource> open) {
            Snapshot snapshot = db.getSnapshot();
            ReadOptions reads = new ReadOptions().setSnapshot(snapshot);
            return new SnapshotView(db, snapshot, reads, new IteratorPool(db, reads), open);
        }

        private SnapshotView(
                RocksDB db,
                Snapshot snapshot,
                ReadOptions reads,
                IteratorPool iterators,
                Set<RocksStore.Resource> open) {
            super(db, reads, iterators, open);
            this.db = db;
            this.snapshot = snapshot;
            this.reads = reads;
            this.iterators = iterators;
            this.open = open;
            open.add(this);
        }

        /// Cursors created from it stay valid: their iterators pin the state themselves.
        @Override
        public void close() {
            if (!open.remove(this)) return;
            iterators.invalidate();
            db.releaseSnapshot(snapshot);
            snapshot.close();
            reads.close();
        }
    }
}
