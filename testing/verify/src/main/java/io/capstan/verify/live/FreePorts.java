package io.capstan.verify.live;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Finds free ports on loopback for one cluster, each once. They lie below the system's range for
/// outgoing connections, so that nothing takes a node's port while the node is down.
///
/// Two environment variables name another range, as for the scripts in `scripts/live`.
final class FreePorts {
    static final String FIRST_VARIABLE = "CAPSTAN_FIRST_PORT";
    static final String COUNT_VARIABLE = "CAPSTAN_PORTS";

    private static final int TRIES = 500;
    private static final int MAX_PORT = 65_535;

    private final int first = setting(FIRST_VARIABLE, 12_000);
    private final int end = Math.min(first + setting(COUNT_VARIABLE, 19_000), MAX_PORT + 1);
    private final RandomGenerator random = RandomGenerator.getDefault();
    private final Set<Integer> given = new HashSet<>();

    private static int setting(String variable, int usual) {
        String text = System.getenv(variable);
        if (text == null) return usual;
        if (text.matches("[1-9][0-9]{0,4}") && Integer.parseInt(text) <= MAX_PORT)
            return Integer.parseInt(text);
        throw new LiveRunException(
                variable + " is '" + text + "'; it must be a number from 1 to " + MAX_PORT);
    }

    List<Integer> some(int count) {
        return Stream.generate(this::next).limit(count).toList();
    }

    int next() {
        for (int i = 0; i < TRIES; i++) {
            int port = random.nextInt(first, end);
            if (isFree(port) && given.add(port)) return port;
        }
        throw new LiveRunException(
                "too few ports from " + first + " to " + (end - 1) + " are free");
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
