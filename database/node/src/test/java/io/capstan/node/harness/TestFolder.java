package io.capstan.node.harness;

import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.port.KvStore;
import io.capstan.node.recovery.StoppedFolder;

/// The folder of a node that is down, for a recovery that may crash.
public final class TestFolder implements StoppedFolder {
    private final TestNode node;
    private int syncsBeforeCrash;

    public TestFolder(TestNode node) {
        this(node, Integer.MAX_VALUE);
    }

    /// The crash loses what is not durable, and throws an [IllegalStateException].
    public TestFolder(TestNode node, int syncsBeforeCrash) {
        this.node = node;
        this.syncsBeforeCrash = syncsBeforeCrash;
    }

    @Override
    public String name() {
        return node.name;
    }

    @Override
    public HybridTime now() {
        return HybridTime.ofMillis(node.clock().wall().millis());
    }

    @Override
    public Disk disk() {
        return node.disk;
    }

    @Override
    public KvStore store() {
        return node.store;
    }

    @Override
    public void sync(String file) {
        crashIfDue();
        node.disk.sync(file, 0);
        node.disk.takeSyncs().forEach(node.disk::complete);
    }

    @Override
    public void flushStore() {
        crashIfDue();
        node.store.flush(0);
        node.store.takeFlushes().forEach(node.store::complete);
    }

    private void crashIfDue() {
        if (syncsBeforeCrash-- > 0) return;
        node.kill();
        throw new IllegalStateException("crashed");
    }

    @Override
    public boolean isCopy() {
        return node.startOptions.folderIsCopy();
    }
}
