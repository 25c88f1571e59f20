package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import io.capstan.server.port.DeviceWaits;
import java.util.Optional;
import java.util.function.Function;

/// The store for the host's loop: [KvStore#inMemory]. It reads only the store's cache, unless
/// [DeviceWaits] finds that reading the files takes less of the loop's time. A cursor takes no
/// further step after its second wait for the device.
record ViewWithoutWaits(KvStore.View cached, KvStore.View all, DeviceWaits waits)
        implements KvStore.View {
    @Override
    public Optional<Bytes> get(Bytes key) {
        if (!waits.areTolerable()) return cached.get(key);
        DeviceWaits.Watch watch = waits.new Watch();
        Optional<Bytes> value = all.get(key);
        var _ = watch.mayGoOn();
        return value;
    }

    @Override
    public KvStore.Cursor scan(Bytes from, Bytes until) {
        return open(view -> view.scan(from, until));
    }

    @Override
    public KvStore.Cursor scanBackward(Bytes from, Bytes until) {
        return open(view -> view.scanBackward(from, until));
    }

    @Override
    public KvStore.Cursor scanVersions(Bytes from, Bytes until) {
        return open(view -> view.scanVersions(from, until));
    }

    private KvStore.Cursor open(Function<KvStore.View, KvStore.Cursor> scan) {
        return waits.areTolerable()
                ? new WatchedCursor(waits.new Watch(), scan.apply(all))
                : scan.apply(cached);
    }

    private record WatchedCursor(DeviceWaits.Watch watch, KvStore.Cursor rows)
            implements KvStore.Cursor {
        @Override
        public boolean next() {
            boolean hasRow = rows.next();
            if (!watch.mayGoOn()) throw new KvStore.NotInMemory();
            return hasRow;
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
    }
}
