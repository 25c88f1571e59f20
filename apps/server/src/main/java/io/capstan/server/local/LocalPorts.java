package io.capstan.server.local;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.server.port.PortFailure;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Ports of a local cluster. Node i listens on base port + i. A node's admin port is below its
/// native port by the same distance as 7080 is below 7400, and its SQL port above like 7432.
public final class LocalPorts {
    /// The default native port of the first node.
    public static final int NATIVE = 7400;

    /// The default admin port of the first node.
    public static final int ADMIN = 7080;

    /// The default SQL port of the first node.
    public static final int SQL = 7432;

    /// The base ports that a user may choose.
    public static final int FIRST_BASE = 1024;

    public static final int LAST_BASE = 65_000;

    private static final int MAX_PORT = 65_535;
    private static final int TRIES = 100;

    /// `FIRST..LAST`, so that JVMs that start clusters at the same time never choose the same port.
    /// Without it, the system chooses.
    private static final @Nullable String RANGE = System.getProperty("capstan.ports");

    /// Below the ports that Linux and macOS give to outgoing connections.
    private static final String LASTING_RANGE = "20000..29999";

    private LocalPorts() {}

    /// The admin port that belongs to a native port.
    public static int adminOf(int nativePort) {
        return nativePort - NATIVE + ADMIN;
    }

    /// The default SQL port that belongs to a native port; 0 if it would be too high.
    public static int sqlOf(int nativePort) {
        int port = nativePort - NATIVE + SQL;
        return port <= MAX_PORT ? port : 0;
    }

    /// With the default native ports, the first node has the port that the gateway's clients
    /// expect, and the others follow. Otherwise it is 0: any free one.
    static int gatewayOf(GatewayKind kind, int nativePort) {
        int index = nativePort - NATIVE;
        if (index < 0 || index >= LocalCluster.Plan.MAX_NODES) return 0;
        return index + kind.description().port().usualNumber();
    }

    static List<Integer> from(int base, int nodes) {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < nodes; i++) ports.add(base + i);
        return ports;
    }

    /// Ports that are free at the moment, each together with its admin and SQL ports.
    public static List<Integer> free(int nodes) {
        return free(nodes, RANGE);
    }

    /// The same for a cluster that will need them again at its next start.
    static List<Integer> lasting(int nodes) {
        return free(nodes, RANGE == null ? LASTING_RANGE : RANGE);
    }

    private static List<Integer> free(int nodes, @Nullable String range) {
        List<Integer> found = new ArrayList<>();
        List<Integer> used = new ArrayList<>();
        for (int i = 0; i < TRIES && found.size() < nodes; i++) {
            int port = range == null ? freePort() : portIn(range);
            List<Integer> ports = List.of(port, adminOf(port), sqlOf(port));
            if (ports.stream().anyMatch(one -> used.contains(one) || !isFree(one))) continue;
            found.add(port);
            used.addAll(ports);
        }
        if (found.size() < nodes) throw new PortFailure("the system has no free ports");
        return found;
    }

    /// Whether a start has failed because one of its ports was in use.
    public static boolean wasTaken(RuntimeException failure) {
        return failure.getCause() instanceof BindException;
    }

    private static int portIn(String range) {
        String[] ends = range.split("\\.\\.", 2);
        return RandomGenerator.getDefault()
                .nextInt(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]) + 1);
    }

    private static int freePort() {
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return probe.getLocalPort();
        } catch (IOException e) {
            throw new PortFailure("the system has no free port: " + e.getMessage(), e);
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
