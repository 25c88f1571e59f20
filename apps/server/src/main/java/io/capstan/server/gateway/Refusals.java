package io.capstan.server.gateway;

import io.capstan.core.Bytes;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.serving.http.GrpcCall;
import io.capstan.serving.http.GrpcStatus;
import io.capstan.serving.http.Header;
import io.capstan.serving.http.HttpExchange;
import io.capstan.serving.session.ClientConnection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Tells a client, in its protocol, why the gateway does not serve it.
final class Refusals {
    private static final int CQL_HEADER_BYTES = 9;
    private static final int CQL_RESPONSE_OF_VERSION_4 = 0x84;
    private static final int CQL_SERVER_ERROR = 0;

    private Refusals() {}

    /// etcd's clients read `error` and `code`, and DynamoDB's `__type`; both read `message`.
    static void answer(HttpExchange exchange, boolean mayRetry, String why) {
        GrpcStatus status = mayRetry ? GrpcStatus.UNAVAILABLE : GrpcStatus.UNAUTHENTICATED;
        if (GrpcCall.isGrpc(exchange)) {
            new GrpcCall(exchange, 0).close(status, why);
            return;
        }
        Json body =
                new Json.Obj()
                        .put("__type", mayRetry ? "ServiceUnavailable" : "AccessDeniedException")
                        .put("error", why)
                        .put("code", status.code())
                        .put("message", why);
        exchange.respond(
                mayRetry ? 503 : 400,
                List.of(new Header("content-type", "application/json")),
                JsonText.print(body));
    }

    /// Answers the first command of a Redis client, and closes.
    static void answerRedis(ClientConnection connection, String why) {
        var _ = connection.read();
        connection.write(Bytes.utf8("-ERR " + why + "\r\n"));
        connection.close();
    }

    /// Answers the first frame of a CQL client, and closes.
    static void answerCql(ClientConnection connection, String why) {
        Bytes first = connection.read();
        byte[] text = why.getBytes(StandardCharsets.UTF_8);
        int bodyBytes = Integer.BYTES + Short.BYTES + text.length;
        short stream = first.length() < Integer.BYTES ? 0 : (short) first.intAt(0);
        ByteBuffer frame = ByteBuffer.allocate(CQL_HEADER_BYTES + bodyBytes);
        frame.put((byte) CQL_RESPONSE_OF_VERSION_4)
                .put((byte) 0)
                .putShort(stream)
                .put((byte) 0)
                .putInt(bodyBytes);
        frame.putInt(CQL_SERVER_ERROR).putShort((short) text.length).put(text);
        connection.write(Bytes.wrap(frame.array()));
        connection.close();
    }
}
