package io.capstan.server.port.store;

import static io.capstan.server.port.Races.THREADS;
import static io.capstan.server.port.Races.require;
import static io.capstan.server.port.Races.together;

import io.capstan.backup.cluster.Snapshot;
import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.KvStore.WriteResult;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// What the loops share with the thread that writes to the store.
public final class StoreRaces {
    private static final Bytes KEY = Bytes.utf8("key");

    private StoreRaces() {}

    public static void aWriteStaysVisibleWhileItsBufferMovesToTheStore() {
        OneRow below = new OneRow();
        BufferedStore store = new BufferedStore(below, THREADS);
        for (String value : List.of("first", "second")) {
            put(store, value);
            store.startWriting();
            try (KvStore.Snapshot snapshot = store.snapshot()) {
                requireValue(snapshot, value);
            }
            requireValue(store.latest(), value);
        }
        store.writeBuffers();
        requireValue(below.latest(), "second");
    }

    public static void severalLoopsReadABufferThatIsNotSortedYet() throws InterruptedException {
        BufferedStore store = new BufferedStore(new OneRow(), THREADS);
        for (String value : List.of("first", "second")) {
            put(store, value);
            Runnable read = () -> requireValue(store.latest(), value);
            together(read, read);
        }
    }

    private static void put(KvStore store, String value) {
        KvBatch batch = new KvBatch();
        batch.put(KEY, Bytes.utf8(value));
        require(store.write(batch) == KvStore.WriteResult.DONE, "the write is accepted");
    }

    private static void requireValue(KvStore.View view, String value) {
        require(view.get(KEY).equals(Optional.of(Bytes.utf8(value))), "the last write is visible");
    }

    private record RowView(Supplier<Bytes> value) implements KvStore.Snapshot {
        @Override
        public Optional<Bytes> get(Bytes key) {
            return Optional.of(value.get());
        }

        @Override
        public KvStore.Cursor scan(Bytes from, Bytes until) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    /// In place of RocksDB, whose threads Fray cannot control.
    private static final class OneRow implements KvStore {
        private volatile Bytes value = Bytes.EMPTY;

        @Override
        public View latest() {
            return new RowView(() -> value);
        }

        @Override
        public Snapshot snapshot() {
            Bytes now = value;
            return new RowView(() -> now);
        }

        @Override
        public WriteResult write(KvBatch batch) {
            value = ((KvBatch.Change.Put) batch.changes().getLast()).value();
            return WriteResult.DONE;
        }

        @Override
        public void flush(long ticket) {}

        @Override
        public long unflushedBytes() {
            return 0;
        }
    }
}
