package io.capstan.dynamo;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.dynamo.api.ApiOperation;
import io.capstan.dynamo.api.Backend;
import io.capstan.dynamo.api.Call;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.store.RequestMemory;
import io.capstan.dynamo.store.Sweeper;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.json.MalformedJson;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.NodeBusy;
import io.capstan.serving.http.Header;
import io.capstan.serving.http.HttpExchange;
import io.capstan.serving.http.SignatureV4;
import io.capstan.serving.session.User;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/// Serves DynamoDB's JSON API and that of its streams on one port: checks a request's signature,
/// runs its operation, and sends the answer.
public final class DynamoGateway implements Gateway.OverHttp {
    /// The largest request. A larger one gets status 413.
    private static final int MAX_REQUEST_BYTES = 16 << 20;

    /// A larger request is parsed, and a larger answer printed, off the loop.
    private static final int LOOP_BYTES = 128 << 10;

    private static final String DEFAULT_REGION = "us-east-1";
    private static final Pattern SIGNED_REGION = Pattern.compile("/[0-9]{8}/([\\w-]{1,40})/");
    private static final Header CONTENT_TYPE =
            new Header("content-type", "application/x-amz-json-1.0");

    private static final Header ANY_ORIGIN = new Header("access-control-allow-origin", "*");
    private static final DateTimeFormatter HTTP_DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US)
                    .withZone(ZoneOffset.UTC);

    private final GatewayNode node;
    private final Backend backend;
    private final SignatureV4 signatures;
    private final Sweeper sweeper;
    private long dateSeconds = Long.MIN_VALUE;
    private String date = "";

    public DynamoGateway(GatewayNode node) {
        this.node = node;
        this.backend = Backend.of(node);
        this.signatures = new SignatureV4(node.users(), "dynamodb");
        this.sweeper = new Sweeper(node, backend.catalog(), backend.changes(), backend.delivery());
    }

    @Override
    public void start() {
        sweeper.start();
    }

    @Override
    public void stop() {
        sweeper.stop();
    }

    @Override
    public void handle(HttpExchange exchange) {
        if (exchange.method().equals("POST")) {
            exchange.readAll(
                    MAX_REQUEST_BYTES,
                    body -> authenticate(exchange, body),
                    () ->
                            respond(
                                    exchange,
                                    413,
                                    ApiException.validation(
                                                    "Request size exceeded "
                                                            + MAX_REQUEST_BYTES
                                                            + " bytes")
                                            .body()));
        } else if (exchange.method().equals("GET") && exchange.path().equals("/")) {
            exchange.respond(
                    200,
                    List.of(new Header("content-type", "text/plain")),
                    Bytes.utf8("healthy: " + host(exchange) + " "));
        } else if (exchange.method().equals("OPTIONS") && isFromAllowedPage(exchange)) {
            exchange.respond(200, preflightHeaders(exchange), Bytes.EMPTY);
        } else {
            respond(
                    exchange,
                    404,
                    new ApiException(ErrorType.UNKNOWN_OPERATION, "Send operations with POST")
                            .body());
        }
    }

    /// Without signatures, any page that a user opens could use the nodes that the browser reaches.
    private boolean isFromAllowedPage(HttpExchange exchange) {
        return node.users().isSecure() && exchange.header("origin") != null;
    }

    private static List<Header> preflightHeaders(HttpExchange exchange) {
        return List.of(
                ANY_ORIGIN,
                new Header("access-control-allow-methods", "POST"),
                new Header(
                        "access-control-allow-headers",
                        Objects.requireNonNullElse(
                                exchange.header("access-control-request-headers"), "")),
                new Header("access-control-max-age", "172800"));
    }

    private void authenticate(HttpExchange exchange, Bytes body) {
        switch (signatures.check(exchange, body, node.loop().wallMillis())) {
            case SignatureV4.Accepted accepted -> serve(exchange, accepted.user(), body);
            case SignatureV4.Rejected rejected ->
                    respond(
                            exchange,
                            400,
                            new Json.Obj()
                                    .put(
                                            "__type",
                                            "com.amazon.coral.service#" + rejected.errorType())
                                    .put("message", rejected.message()));
        }
    }

    private void serve(HttpExchange exchange, User user, Bytes body) {
        ApiOperation operation;
        try {
            operation =
                    ApiOperation.of(
                            Objects.requireNonNullElse(exchange.header("x-amz-target"), ""));
        } catch (ApiException e) {
            respond(exchange, e.type().status(), e.body());
            return;
        }
        long startNanos = node.loop().monotonicNanos();
        var memory = new RequestMemory(node.memory().openAccount());
        Promise<Input> input =
                Promise.from(() -> {
                    memory.holdRequest(body);
                    return body.length() <= LOOP_BYTES
                            ? Promise.of(parse(operation, body))
                            : node.loop().offload(() -> parse(operation, body));
                });
        input.then(parsed ->
                        operation
                                .body()
                                .apply(
                                        new Call(
                                                backend,
                                                user,
                                                exchange.client(),
                                                host(exchange),
                                                region(exchange),
                                                parsed,
                                                memory)))
                .whenDone(
                        answer -> {
                            node.count(
                                    operation.name(),
                                    GatewayNode.Ending.DONE,
                                    node.loop().monotonicNanos() - startNanos);
                            respond(exchange, 200, answer, memory.account()::close);
                        },
                        failure -> {
                            ApiException error = errorOf(failure);
                            node.count(
                                    operation.name(),
                                    ending(error.type()),
                                    node.loop().monotonicNanos() - startNanos);
                            respond(
                                    exchange,
                                    error.type().status(),
                                    error.body(),
                                    memory.account()::close);
                        });
    }

    private static Input parse(ApiOperation operation, Bytes body) {
        try {
            return operation.shape().checked(JsonText.parse(body));
        } catch (MalformedJson e) {
            throw e.isTooDeep()
                    ? ApiException.nestedTooDeeply()
                    : new ApiException(
                            ErrorType.SERIALIZATION,
                            "The request is not valid JSON: " + e.getMessage());
        }
    }

    private ApiException errorOf(RuntimeException failure) {
        if (failure instanceof ApiException error) return error;
        if (failure instanceof NodeBusy)
            return new ApiException(ErrorType.THROTTLING, "The node is busy; retry later");
        if (failure instanceof MalformedDataException)
            return new ApiException(
                    ErrorType.INTERNAL,
                    "A row of the table was not written by this gateway: " + failure.getMessage());
        node.loop().reportDefect(failure);
        return new ApiException(
                ErrorType.INTERNAL,
                "The request may or may not take effect: it met a defect in Capstan; see the node's log");
    }

    private static GatewayNode.Ending ending(ErrorType type) {
        if (type == ErrorType.INTERNAL) return GatewayNode.Ending.UNKNOWN;
        return type == ErrorType.THROTTLING || type == ErrorType.SERVICE_UNAVAILABLE
                ? GatewayNode.Ending.REFUSED
                : GatewayNode.Ending.REJECTED;
    }

    private static String host(HttpExchange exchange) {
        String host = exchange.header("host");
        return host != null ? host : exchange.client().localAddress();
    }

    private static Supplier<String> region(HttpExchange exchange) {
        return () -> {
            Matcher scope =
                    SIGNED_REGION.matcher(
                            Objects.requireNonNullElse(exchange.header("authorization"), ""));
            return scope.find() ? scope.group(1) : DEFAULT_REGION;
        };
    }

    private void respond(HttpExchange exchange, int status, Json answer) {
        respond(exchange, status, answer, () -> {});
    }

    /// The request may have written, so a busy node prints its answer on the loop.
    private void respond(HttpExchange exchange, int status, Json answer, Runnable printed) {
        Consumer<Bytes> send =
                body -> {
                    printed.run();
                    send(exchange, status, body);
                };
        Consumer<RuntimeException> fail =
                defect -> respond(exchange, 500, errorOf(defect).body(), printed);
        Supplier<Promise<Bytes>> onLoop = () -> Promise.of(answer).map(JsonText::print);
        Promise<Bytes> text =
                bytesLeft(answer, LOOP_BYTES) >= 0
                        ? onLoop.get()
                        : node.loop()
                                .offload(() -> JsonText.print(answer))
                                .recover(NodeBusy.class, _ -> onLoop.get());
        text.whenDone(send, fail);
    }

    /// About what is left of `bytes` after the text of this value. It stops once that is negative.
    private static int bytesLeft(Json json, int bytes) {
        int left = bytes - (json instanceof Json.Str(String text) ? text.length() : 8);
        Iterator<Json> parts =
                json instanceof Json.Obj object
                        ? object.members().values().iterator()
                        : json instanceof Json.Arr array
                                ? array.elements().iterator()
                                : Collections.emptyIterator();
        while (left >= 0 && parts.hasNext()) left = bytesLeft(parts.next(), left);
        return left;
    }

    private void send(HttpExchange exchange, int status, Bytes body) {
        CRC32 checksum = new CRC32();
        body.addTo(checksum);
        List<Header> headers = new ArrayList<>();
        headers.add(CONTENT_TYPE);
        headers.add(
                new Header(
                        "x-amzn-requestid", HexFormat.of().toHexDigits(node.loop().randomLong())));
        headers.add(new Header("x-amz-crc32", Long.toString(checksum.getValue())));
        headers.add(new Header("date", date()));
        if (isFromAllowedPage(exchange)) {
            headers.add(ANY_ORIGIN);
            headers.add(new Header("access-control-expose-headers", "x-amzn-requestid,date"));
        }
        exchange.respond(status, headers, body);
    }

    /// The SDKs correct their clocks by it when a signature is rejected for its time.
    private String date() {
        long seconds = node.loop().wallMillis() / 1000;
        if (seconds != dateSeconds) date = HTTP_DATE.format(Instant.ofEpochSecond(seconds));
        dateSeconds = seconds;
        return date;
    }
}
