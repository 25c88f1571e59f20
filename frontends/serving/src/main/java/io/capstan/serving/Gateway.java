package io.capstan.serving;

import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.http.HttpExchange;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.GatewaySession;

/// The server of another database's protocol. A node has one object for each protocol that it
/// serves, made from a [GatewayNode]. All connections share it, and it dies with the node.
public sealed interface Gateway {
    /// Called once, before the first client. By then the node has read the catalog, and the
    /// cluster's version allows gateways.
    default void start() {}

    /// The node stops. Calls that would never end, such as watches, should end now with an error
    /// that sends the client to another node. Other requests have a second to finish.
    default void stop() {}

    /// A gateway whose clients speak HTTP/1.1 or HTTP/2.
    non-sealed interface OverHttp extends Gateway {
        /// The head of a request has arrived.
        void handle(HttpExchange exchange);
    }

    /// A gateway with a framing of its own. On a secure node the connection is encrypted already.
    non-sealed interface OverTcp extends Gateway {
        GatewaySession open(ClientConnection connection, RemoteClient client);
    }
}
