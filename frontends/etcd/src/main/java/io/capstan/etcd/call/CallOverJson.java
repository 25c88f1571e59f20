package io.capstan.etcd.call;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireWriter;
import io.capstan.etcd.message.ProtoJson;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.Status;
import io.capstan.etcd.message.StatusException;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.json.MalformedJson;
import io.capstan.serving.http.Header;
import io.capstan.serving.http.HttpExchange;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A call on one of the JSON paths. A stream of requests is a sequence of objects, and each answer
/// of a stream is a line `{"result": ...}`.
final class CallOverJson extends Call {
    /// Room for the largest message in base64. More ends the call with `RESOURCE_EXHAUSTED`.
    private static final int MAX_TEXT_BYTES = 3 << 20;

    private static final List<Header> HEAD =
            List.of(new Header("content-type", "application/json"));
    private static final Bytes NEW_LINE = Bytes.utf8("\n");

    /// The HTTP status for each code of gRPC.
    private static final List<Integer> HTTP_STATUS =
            List.of(
                    200, 408, 500, 400, 504, 404, 409, 403, 429, 412, 409, 400, 501, 500, 503, 500,
                    401);

    private boolean isStarted;

    CallOverJson(HttpExchange exchange, Method<?> method, Keyspace keyspace) {
        super(exchange, method, keyspace);
    }

    @Override
    public void read(Consumer<Bytes> requests, Runnable end) {
        exchange.onAbort(this::abandon);
        Consumer<Bytes> texts = text -> attempt(() -> requests.accept(encode(text)));
        if (method.shape() == Method.Shape.BOTH_STREAMED)
            exchange.readBody(new Objects(texts, end));
        else exchange.readAll(MAX_TEXT_BYTES, texts, this::refuseAsTooLarge);
    }

    private Bytes encode(Bytes text) {
        try {
            Bytes message =
                    text.isEmpty()
                            ? text
                            : Protobuf.encode(
                                    ProtoJson.read(method.request(), JsonText.parse(text)));
            if (message.length() <= MAX_MESSAGE_BYTES) return message;
            throw new StatusException(
                    new Status(
                            Status.RESOURCE_EXHAUSTED,
                            "grpc: received message larger than max ("
                                    + message.length()
                                    + " vs. "
                                    + MAX_MESSAGE_BYTES
                                    + ")"));
        } catch (MalformedJson | MalformedDataException e) {
            throw new StatusException(
                    new Status(Status.INVALID_ARGUMENT, String.valueOf(e.getMessage())));
        }
    }

    private void refuseAsTooLarge() {
        close(
                new Status(
                        Status.RESOURCE_EXHAUSTED,
                        "grpc: received message larger than max (" + MAX_MESSAGE_BYTES + ")"));
    }

    @Override
    public @Nullable String metadata(String name) {
        return exchange.header(name.equals("authorization") ? name : "grpc-metadata-" + name);
    }

    @Override
    void write(Bytes message) {
        Json json = ProtoJson.write(Protobuf.decode(method.response(), message));
        if (method.shape() == Method.Shape.UNARY) exchange.respond(200, HEAD, JsonText.print(json));
        else writeLine(200, "result", json);
    }

    @Override
    Iterator<Bytes> beginLong(Bytes head, KeyList keys) {
        Bytes object = JsonText.print(ProtoJson.write(Protobuf.decode(method.response(), head)));
        isStarted = true;
        exchange.start(200, HEAD);
        exchange.write(
                object.slice(0, object.length() - 1)
                        .concat(Bytes.utf8(",\"" + keys.name() + "\":[")));
        return IntStream.range(0, keys.parts().size()).mapToObj(keys::json).iterator();
    }

    private void writeLine(int status, String name, Json json) {
        if (!isStarted) exchange.start(status, HEAD);
        isStarted = true;
        exchange.write(JsonText.print(new Json.Obj().put(name, json)).concat(NEW_LINE));
    }

    @Override
    void finish(Status status) {
        int http = HTTP_STATUS.get(status.code());
        boolean isError = status.code() != Status.OK.code();
        if (method.shape() == Method.Shape.UNARY) {
            if (isStarted) exchange.end(List.of());
            else if (isError)
                exchange.respond(
                        http,
                        HEAD,
                        JsonText.print(
                                new Json.Obj()
                                        .put("error", status.message())
                                        .put("message", status.message())
                                        .put("code", status.code())));
            return;
        }
        if (isError)
            writeLine(
                    http,
                    "error",
                    new Json.Obj()
                            .put("grpc_code", status.code())
                            .put("http_code", http)
                            .put("message", status.message())
                            .put("http_status", reason(http)));
        if (isStarted) exchange.end(List.of());
        else exchange.respond(http, HEAD, Bytes.EMPTY);
    }

    private static String reason(int http) {
        return switch (http) {
            case 400 -> "Bad Request";
            case 401 -> "Unauthorized";
            case 403 -> "Forbidden";
            case 404 -> "Not Found";
            case 429 -> "Too Many Requests";
            case 503 -> "Service Unavailable";
            default -> "Internal Server Error";
        };
    }

    /// Cuts the body after each brace that closes an outermost object.
    private final class Objects implements HttpExchange.BodyListener {
        private final Consumer<Bytes> texts;
        private final Runnable end;
        private final WireWriter text = new WireWriter();
        private int depth;
        private boolean isInString;
        private boolean isEscaped;

        Objects(Consumer<Bytes> texts, Runnable end) {
            this.texts = texts;
            this.end = end;
        }

        @Override
        public void data(Bytes part) {
            for (int at = 0; at < part.length() && !isClosed(); at++) {
                byte next = part.at(at);
                if (text.size() == 0 && Character.isWhitespace(next)) continue;
                text.u8(next & 0xff);
                if (closesObject(next)) texts.accept(text.take());
                else if (text.size() > MAX_TEXT_BYTES) refuseAsTooLarge();
            }
        }

        private boolean closesObject(byte next) {
            if (isEscaped) isEscaped = false;
            else if (next == '"') isInString = !isInString;
            else if (isInString) isEscaped = next == '\\';
            else if (next == '{') depth++;
            else if (next == '}') return --depth <= 0;
            return false;
        }

        @Override
        public void end() {
            if (text.size() > 0) texts.accept(text.take());
            end.run();
        }
    }
}
