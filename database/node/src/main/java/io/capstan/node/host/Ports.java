package io.capstan.node.host;

import io.capstan.core.port.Entropy;
import io.capstan.core.port.Network;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.kernel.port.Clock;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.Loops;
import io.capstan.kernel.port.Readers;
import io.capstan.kernel.program.ShardPrograms;

/// Everything that differs between a real node and a simulated one.
public record Ports(
        Network network,
        Disk disk,
        KvStore store,
        Readers readers,
        Clock clock,
        Entropy entropy,
        ShardPrograms programs,
        NodeMemory memory,
        Loops loops) {
    private static final long SIMULATED_MEMORY_BYTES = 1L << 30;

    /// For a node that runs on one thread.
    public Ports(
            Network network,
            Disk disk,
            KvStore store,
            Readers readers,
            Clock clock,
            Entropy entropy,
            ShardPrograms programs) {
        this(
                network,
                disk,
                store,
                readers,
                clock,
                entropy,
                programs,
                NodeMemory.ofOneThread(SIMULATED_MEMORY_BYTES),
                Loops.ONE);
    }

    public Ports with(Loops other) {
        return new Ports(network, disk, store, readers, clock, entropy, programs, memory, other);
    }
}
