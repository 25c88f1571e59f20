package io.capstan.server.postgres;

import com.sun.management.UnixOperatingSystemMXBean;
import io.capstan.server.listener.ListenerSettings;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;

/// The settings of the SQL port.
///
/// @param isDefaultAddress whether nobody asked for `listen`. If it is taken, the node then uses a
///   free loopback port instead of failing.
/// @param maxConnections one more client is refused with 53300
/// @param maxThreads one more statement that needs a thread waits
/// @param writeTimeout a client that takes none of its answers for this long is disconnected
/// @param memoryBytes what all sessions together may hold; beyond it, 53200
/// @param temporaryBytes what their temporary files may hold; beyond it, 53400
/// @param maxSnapshotAge for so long a snapshot keeps the versions that it reads; beyond it, 72000
public record PostgresSettings(
        InetSocketAddress listen,
        boolean isDefaultAddress,
        int maxConnections,
        int maxThreads,
        Duration writeTimeout,
        long memoryBytes,
        long temporaryBytes,
        Duration maxSnapshotAge) {
    public static final int DEFAULT_MAX_THREADS = 500;
    public static final Duration DEFAULT_WRITE_TIMEOUT = Duration.ofMinutes(1);
    public static final long DEFAULT_TEMPORARY_BYTES = 32L << 30;
    public static final Duration DEFAULT_MAX_SNAPSHOT_AGE = Duration.ofHours(1);

    private static final int LEAST_DEFAULT_CONNECTIONS = 500;
    private static final int MOST_DEFAULT_CONNECTIONS = 10_000;

    /// An idle session needs about a tenth of this, and one whose client floods it nearly all.
    private static final int HEAP_BYTES_PER_CONNECTION = 128 << 10;

    /// With the default limits for memory and snapshots.
    public PostgresSettings(
            InetSocketAddress listen,
            boolean isDefaultAddress,
            int maxConnections,
            int maxThreads,
            Duration writeTimeout) {
        this(
                listen,
                isDefaultAddress,
                maxConnections,
                maxThreads,
                writeTimeout,
                defaultMemoryBytes(),
                DEFAULT_TEMPORARY_BYTES,
                DEFAULT_MAX_SNAPSHOT_AGE);
    }

    public ListenerSettings listener() {
        return new ListenerSettings(
                listen, isDefaultAddress, maxConnections, maxThreads, writeTimeout);
    }

    /// What the heap carries. Half of the open files stay for the store and the other ports.
    public static int defaultMaxConnections() {
        long connections = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CONNECTION;
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix)
            connections = Math.min(connections, unix.getMaxFileDescriptorCount() / 2);
        return Math.clamp(connections, LEAST_DEFAULT_CONNECTIONS, MOST_DEFAULT_CONNECTIONS);
    }

    /// A third of the heap, in whole mebibytes. The rest is for replicas, messages and garbage.
    public static long defaultMemoryBytes() {
        return (Runtime.getRuntime().maxMemory() / 3) >> 20 << 20;
    }

    /// The default limits, on this loopback port if it is free. 0 stands for any port.
    public static PostgresSettings onLoopback(int port) {
        return new PostgresSettings(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                true,
                defaultMaxConnections(),
                DEFAULT_MAX_THREADS,
                DEFAULT_WRITE_TIMEOUT);
    }
}
