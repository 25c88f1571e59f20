package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import java.util.Optional;

/// A view that counts the bytes of the values that its cursors pass, also of those that no reader
/// gets to see.
final class CountingView implements KvStore.View {
    private final KvStore.View store;
    private long bytes;

    CountingView(KvStore.View store) {
        this.store = store;
    }

    long passedBytes() {
        return bytes;
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        return store.get(key);
    }

    @Override
    public KvStore.Cursor scan(Bytes from, Bytes until) {
        KvStore.Cursor rows = store.scan(from, until);
        return new KvStore.Cursor() {
            @Override
            public boolean next() {
                if (!rows.next()) return false;
                bytes += rows.value().length();
                return true;
            }

            @Override
            public boolean skipTo(Bytes key) {
                return rows.skipTo(key);
            }

            @Override
            public Bytes key() {
                return rows.key();
            }

            @Override
            public Bytes value() {
                return rows.value();
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }
}
