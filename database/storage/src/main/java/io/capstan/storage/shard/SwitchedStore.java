package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The store as one shard reads it. For a while, another view can take the place of the latest.
final class SwitchedStore implements KvStore {
    private final KvStore store;
    private @Nullable View view;

    SwitchedStore(KvStore store) {
        this.store = store;
    }

    <T> T reading(View other, Supplier<T> read) {
        View before = view;
        view = other;
        try {
            return read.get();
        } finally {
            view = before;
        }
    }

    @Override
    public View latest() {
        return view == null ? store.latest() : view;
    }

    @Override
    public Optional<View> inMemory() {
        return store.inMemory();
    }

    @Override
    public Optional<View> forReadAhead() {
        return store.forReadAhead();
    }

    @Override
    public Snapshot snapshot() {
        return store.snapshot();
    }

    @Override
    public Snapshot uncachedSnapshot() {
        return store.uncachedSnapshot();
    }

    @Override
    public long roughBytes(Bytes from, Bytes until) {
        return store.roughBytes(from, until);
    }

    @Override
    public long estimatedBytes(Bytes from, Bytes until) {
        return store.estimatedBytes(from, until);
    }

    @Override
    public WriteResult write(KvBatch batch) {
        return store.write(batch);
    }

    @Override
    public void flush(long ticket) {
        store.flush(ticket);
    }

    @Override
    public long unflushedBytes() {
        return store.unflushedBytes();
    }
}
