package io.capstan.server.listener;

import io.capstan.kernel.memory.NodeMemory;
import java.net.InetSocketAddress;
import java.time.Duration;

/// The address and the limits of a listener.
///
/// @param isDefaultAddress whether nobody asked for `listen`. If it is taken, the node then uses a
///   free loopback port instead of failing.
/// @param maxSessions one more client is refused, in the words of its protocol
/// @param maxThreads one more request that needs a thread waits; see [WorkerPool] for the reserves
/// @param writeTimeout a client that takes none of its answers for this long is disconnected
public record ListenerSettings(
        InetSocketAddress listen,
        boolean isDefaultAddress,
        int maxSessions,
        int maxThreads,
        Duration writeTimeout,
        NodeMemory memory) {
    public ListenerSettings(
            InetSocketAddress listen,
            boolean isDefaultAddress,
            int maxSessions,
            int maxThreads,
            Duration writeTimeout) {
        this(listen, isDefaultAddress, maxSessions, maxThreads, writeTimeout, NodeMemory.UNLIMITED);
    }

    /// Large requests and waiting answers count in this budget.
    public ListenerSettings within(NodeMemory budget) {
        return new ListenerSettings(
                listen, isDefaultAddress, maxSessions, maxThreads, writeTimeout, budget);
    }
}
