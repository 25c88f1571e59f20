package io.capstan.server.http;

import io.capstan.server.port.network.RefusalReason;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.cluster.Backpressure;
import io.capstan.serving.http.HttpExchange;
import io.capstan.serving.session.ClientConnection;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// What the requests of one HTTP connection share.
///
/// @param patience for so long a request may hold memory while it is incomplete, or its answer may
///   wait for the client
/// @param refusals counts and logs why the connection was closed
public record HttpContext(
        ClientConnection connection,
        RemoteClient client,
        Consumer<HttpExchange> handler,
        Duration patience,
        Backpressure backpressure,
        BiConsumer<RefusalReason, String> refusals) {

    void refuse(RefusalReason why, String words) {
        refusals.accept(why, words);
        connection.close();
    }
}
