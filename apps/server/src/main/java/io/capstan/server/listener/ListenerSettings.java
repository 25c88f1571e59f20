package io.capstan.server.listener;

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
        Duration writeTimeout) {}
