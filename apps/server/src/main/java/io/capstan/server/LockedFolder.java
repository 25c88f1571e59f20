package io.capstan.server;

import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.node.recovery.StoppedFolder;
import io.capstan.server.gateway.GatewayCode;
import io.capstan.server.port.CompletionListener;
import io.capstan.server.port.PortFailure;
import io.capstan.server.port.disk.FileDisk;
import io.capstan.server.port.store.RocksStore;
import io.capstan.server.port.store.StoreRepair;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// The data folder of a stopped node, opened for a recovery. No node starts from it meanwhile.
public final class LockedFolder implements StoppedFolder, AutoCloseable {
    private final Path path;
    private final Completions completions = new Completions();
    private final DataFolder folder;
    private final FileDisk disk;
    private final RocksStore store;

    /// The log's own tickets are positive.
    private long ticket = -100;

    /// Throws a [PortFailure] if this is no data folder, or its node runs.
    public LockedFolder(Path path) {
        this.path = path;
        if (!Files.isDirectory(path.resolve("log"))
                || !(Files.isDirectory(path.resolve("store"))
                        || Files.exists(path.resolve("LOCK"))))
            throw new PortFailure(
                    path + " is not the data folder of a node; name what --data was at its start");
        folder = new DataFolder(path);
        try {
            disk = new FileDisk(folder.log(), completions);
            store = openStore();
        } catch (RuntimeException failure) {
            folder.close();
            throw failure;
        }
    }

    private RocksStore openStore() {
        try {
            StoreRepair.ifDamaged(folder.store());
            return new RocksStore(folder.store(), completions);
        } catch (RuntimeException failure) {
            disk.close();
            throw failure;
        }
    }

    /// No refill makes up for what a recovery gives up, so the damaged files stay. Returns where.
    public Optional<Path> keepDamagedFiles() {
        return StoreRepair.keepOriginals(folder.store());
    }

    @Override
    public String name() {
        return path.toString();
    }

    @Override
    public HybridTime now() {
        return HybridTime.ofMillis(System.currentTimeMillis());
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public ShardPrograms programs() {
        return GatewayCode.allPrograms();
    }

    @Override
    public KvStore store() {
        return store;
    }

    @Override
    public void sync(String file) {
        disk.sync(file, --ticket);
        await();
    }

    @Override
    public void flushStore() {
        store.flush(--ticket);
        await();
    }

    private void await() {
        if (CompletableFuture.anyOf(completions.of(ticket), store.failure()).join()
                instanceof RuntimeException failure) throw failure;
        if (!completions.of(ticket).join() || completions.hasFailed)
            throw new PortFailure(
                    "the disk of "
                            + path
                            + " has failed a sync; repair it, and repeat the command");
    }

    @Override
    public void close() {
        store.close();
        disk.close();
        folder.close();
    }

    private static final class Completions implements CompletionListener {
        private final Map<Long, CompletableFuture<Boolean>> byTicket = new ConcurrentHashMap<>();

        /// A later sync may succeed although the data of a failed one is gone.
        volatile boolean hasFailed;

        CompletableFuture<Boolean> of(long ticket) {
            return byTicket.computeIfAbsent(ticket, _ -> new CompletableFuture<>());
        }

        @Override
        public void synced(long ticket) {
            of(ticket).complete(true);
        }

        @Override
        public void syncFailed(long ticket) {
            hasFailed = true;
            of(ticket).complete(false);
        }

        @Override
        public void flushed(long ticket) {
            of(ticket).complete(true);
        }
    }

    @Override
    public boolean isCopy() {
        return folder.isCopy();
    }
}
