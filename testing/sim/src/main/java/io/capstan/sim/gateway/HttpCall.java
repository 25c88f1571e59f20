package io.capstan.sim.gateway;

import io.capstan.core.Bytes;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.http.Header;
import io.capstan.serving.http.HttpExchange;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A client's side of one HTTP exchange with a simulated gateway. It collects the response.
public final class HttpCall {
    private static final int GRPC_PREFIX_BYTES = 5;

    private final Link link;
    private final SimulatedExchange exchange;
    private final List<Header> fields = new ArrayList<>();
    private final List<Bytes> messages = new ArrayList<>();
    private final boolean isGrpc;
    private Bytes body = Bytes.EMPTY;
    private Consumer<Bytes> onData = _ -> {};
    private Consumer<HttpCall> onOver = _ -> {};
    private int status;
    private boolean isOver;
    private boolean isComplete;

    HttpCall(
            Link link,
            RemoteClient client,
            String method,
            String target,
            List<Header> headers,
            Consumer<HttpExchange> handler) {
        this.link = link;
        isGrpc = headers.contains(GatewayNodes.GRPC);
        exchange = new SimulatedExchange(link, this, client, method, target, headers, isGrpc);
        link.whenBrokenAtClient = () -> over(false);
        link.toGateway(() -> handler.accept(exchange));
    }

    public HttpCall send(Bytes part) {
        link.toGateway(() -> exchange.received(Optional.of(part)));
        return this;
    }

    /// Sends a message in gRPC's framing.
    public HttpCall sendMessage(Bytes message) {
        return send(
                Bytes.ofLong(message.length())
                        .slice(Long.BYTES - GRPC_PREFIX_BYTES, Long.BYTES)
                        .concat(message));
    }

    public HttpCall endRequest() {
        link.toGateway(() -> exchange.received(Optional.empty()));
        return this;
    }

    public void cancel() {
        link.cut();
    }

    /// A client that does not read makes the exchange unwritable.
    public void setReading(boolean reads) {
        link.setReading(reads);
    }

    /// The listener gets each message of a gRPC call, or else each part of the body.
    public HttpCall onData(Consumer<Bytes> listener) {
        onData = listener;
        return this;
    }

    /// The listener runs once, when the response is complete or the connection has broken.
    public HttpCall onOver(Consumer<HttpCall> listener) {
        onOver = listener;
        return this;
    }

    /// Breaks the connection unless the call is over by then.
    public HttpCall within(World world, Duration timeout) {
        world.scheduler().at(world.now() + timeout.toNanos(), link::cut);
        return this;
    }

    public boolean isOver() {
        return isOver;
    }

    /// If a call is over but not complete, its outcome is unknown.
    public boolean isComplete() {
        return isComplete;
    }

    /// 0 until the head has arrived.
    public int status() {
        return status;
    }

    /// A header or trailer, such as `grpc-status`.
    public Optional<String> field(String name) {
        return fields.stream()
                .filter(field -> field.name().equals(name))
                .map(Header::value)
                .findFirst();
    }

    public Bytes body() {
        return body;
    }

    /// Those of a gRPC call so far.
    public List<Bytes> messages() {
        return List.copyOf(messages);
    }

    void head(int code, List<Header> headers) {
        status = code;
        fields.addAll(headers);
    }

    void data(Bytes part) {
        body = body.concat(part);
        if (!isGrpc) onData.accept(part);
        while (isGrpc
                && body.length() >= GRPC_PREFIX_BYTES
                && body.length() - GRPC_PREFIX_BYTES >= body.intAt(1)) {
            int end = GRPC_PREFIX_BYTES + body.intAt(1);
            messages.add(body.slice(GRPC_PREFIX_BYTES, end));
            body = body.slice(end, body.length());
            onData.accept(messages.getLast());
        }
    }

    void end(List<Header> trailers) {
        fields.addAll(trailers);
        link.finish();
        over(true);
    }

    private void over(boolean complete) {
        if (isOver) return;
        isOver = true;
        isComplete = complete;
        onOver.accept(this);
    }
}
