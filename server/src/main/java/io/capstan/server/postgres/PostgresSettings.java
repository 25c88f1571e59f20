package io.capstan.server.postgres;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;

/// The settings of the SQL port.
///
/// @param isDefaultAddress whether nobody asked for `listen`. If it is taken, the node then uses a
///   free loopback port instead of failing.
/// @param maxConnections one more client is refused with 53300
/// @param writeTimeout a client that takes none of its answers for this long is disconnected
public record PostgresSettings(
        InetSocketAddress listen,
        boolean isDefaultAddress,
        int maxConnections,
        Duration writeTimeout) {
    public static final int DEFAULT_MAX_CONNECTIONS = 500;
    public static final Duration DEFAULT_WRITE_TIMEOUT = Duration.ofMinutes(1);

    /// The default limits, on this loopback port if it is free. 0 stands for any port.
    public static PostgresSettings onLoopback(int port) {
        return new PostgresSettings(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                true,
                DEFAULT_MAX_CONNECTIONS,
                DEFAULT_WRITE_TIMEOUT);
    }
}
