package io.capstan.cli.compat;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.ErrorCode;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// A node of an earlier release reports that it is ready before it appears in the catalog.
public final class EarlierJoins {
    /// How long to wait for a replacement node to appear in the catalog.
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private EarlierJoins() {}

    public static NodeId awaitNode(CapstanClient client, String name) {
        long until = System.nanoTime() + JOIN_TIMEOUT.toNanos();
        while (true) {
            try {
                return client.node(name).id();
            } catch (CapstanException e) {
                boolean mayCome = e.is(ErrorCode.UNKNOWN_NODE);
                if (!mayCome || System.nanoTime() > until || Thread.interrupted()) throw e;
                LockSupport.parkNanos(name, POLL_INTERVAL.toNanos());
            }
        }
    }
}
