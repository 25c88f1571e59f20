package io.capstan.sim.world;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.sim.disk.BadBlock;
import java.util.List;
import java.util.Optional;

/// The disk as the host sees it. Every call with an effect is a point at which the node can be
/// paused or crash.
final class InterceptedDisk implements Disk {
    private final ProcessRun process;
    private final NodeDevices devices;
    private final Disk device;
    private final KvStore store;

    InterceptedDisk(ProcessRun process, NodeDevices devices) {
        this.process = process;
        this.devices = devices;
        this.device = devices.disk();
        this.store = devices.store();
    }

    /// The store, intercepted in the same way.
    KvStore store() {
        return new InterceptedStore();
    }

    @Override
    public Disk.Space space() {
        return device.space();
    }

    @Override
    public List<String> files() {
        return device.files();
    }

    @Override
    public long size(String file) {
        return device.size(file);
    }

    @Override
    public Bytes read(String file, long offset, int length) {
        return device.read(file, offset, length);
    }

    @Override
    public Disk.WriteResult write(String file, long offset, Bytes data) {
        process.beforeEffect();
        return device.write(file, offset, data);
    }

    @Override
    public void sync(String file, long ticket) {
        process.beforeEffect();
        device.sync(file, ticket);
        devices.syncStarted();
        process.syncStarted();
    }

    @Override
    public void truncate(String file, long size) {
        process.beforeEffect();
        device.truncate(file, size);
    }

    @Override
    public void delete(String file) {
        process.beforeEffect();
        device.delete(file);
    }

    @Override
    public void rename(String from, String to) {
        process.beforeEffect();
        device.rename(from, to);
    }

    private final class InterceptedStore implements KvStore {
        @Override
        public View latest() {
            return withDamage(store.latest());
        }

        @Override
        public Optional<View> inMemory() {
            return store.inMemory().map(this::withDamage);
        }

        @Override
        public Snapshot snapshot() {
            Snapshot whole = store.snapshot();
            BadBlock block = devices.badBlock();
            return block == null ? whole : block.in(whole, this::damageFound, whole::close);
        }

        private View withDamage(View whole) {
            BadBlock block = devices.badBlock();
            return block == null ? whole : block.in(whole, this::damageFound, () -> {});
        }

        private void damageFound() {
            if (!process.isAlive()) return;
            devices.badBlockFound();
            process.exit();
        }

        @Override
        public KvStore.WriteResult write(KvBatch batch) {
            process.beforeEffect();
            return store.write(batch);
        }

        @Override
        public void flush(long ticket) {
            process.beforeEffect();
            store.flush(ticket);
        }

        @Override
        public long unflushedBytes() {
            return store.unflushedBytes();
        }
    }
}
