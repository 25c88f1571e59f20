package io.capstan.server.service;

import io.capstan.server.port.network.EventLoops;
import io.capstan.server.telemetry.NodeMetrics;
import java.util.Optional;

/// A front end that a node runs on top of its host: SQL, sagas, or the gateways. Only [#setPause]
/// is for the host's thread. A start that fails may be followed by [#drain] and [#close], even
/// twice.
public interface NodeService extends AutoCloseable {
    /// Called before the host's loop starts.
    default void registerMetrics(NodeMetrics metrics) {}

    /// Called once the node is ready, so that clients with several hosts pass over one that is not.
    /// Throws a [io.capstan.server.port.PortFailure] if an address is taken.
    void start(EventLoops loops);

    /// Sends clients to other nodes while there is a reason.
    default void setPause(Optional<String> why) {}

    /// Ends the work of its clients, while the host's loop still runs.
    void drain();

    /// Releases the rest, after the loop has stopped.
    @Override
    default void close() {
        drain();
    }
}
