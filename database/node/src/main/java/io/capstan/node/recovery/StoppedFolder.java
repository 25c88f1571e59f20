package io.capstan.node.recovery;

import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.program.ShardPrograms;

/// The data folder of a node that does not run. No host waits for its devices, so the two methods
/// that make them durable return only when that is done.
public interface StoppedFolder {
    /// The folder as the user has named it.
    String name();

    Disk disk();

    KvStore store();

    /// The wall clock of its machine.
    HybridTime now();

    /// What the entries of its log may call.
    default ShardPrograms programs() {
        return ShardPrograms.BUILT_IN;
    }

    /// Whether it was copied or restored since its node last ran, and so may be older than what
    /// that node has acknowledged.
    boolean isCopy();

    void sync(String file);

    void flushStore();
}
