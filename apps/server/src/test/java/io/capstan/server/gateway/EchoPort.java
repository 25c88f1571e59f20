package io.capstan.server.gateway;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.server.Addresses;
import io.capstan.server.listener.Listener;
import io.capstan.server.listener.ListenerSettings;
import io.capstan.server.listener.NodeLoop;
import io.capstan.server.port.network.EventLoops;
import io.capstan.server.port.network.RefusalListener;
import io.capstan.server.port.network.RefusalReason;
import io.capstan.server.port.network.Transport;
import io.capstan.serving.Gateway;
import io.capstan.serving.cluster.Backpressure;
import io.capstan.serving.http.HttpExchange;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/// A port of the listener with a gateway that knows only a few paths.
final class EchoPort implements AutoCloseable, RefusalListener {
    static final int MAX_BODY_BYTES = 4 << 20;

    final List<RefusalReason> refusals = Collections.synchronizedList(new ArrayList<>());
    final List<String> aborted = Collections.synchronizedList(new ArrayList<>());
    final AtomicBoolean isBusy = new AtomicBoolean();
    private final Transport transport = new Transport();
    private final EventLoops loops = transport.loops("echo", 1);
    private final NodeLoop loop = new NodeLoop(loops.hostLoop());
    private final Listener listener;

    EchoPort(boolean serves) {
        Duration patience = Duration.ofMillis(300);
        var port =
                new GatewayPort(
                        GatewayKind.ETCD,
                        loop,
                        Optional.empty(),
                        patience,
                        new Backpressure(loop, isBusy::get),
                        () -> Optional.of("not yet"));
        if (serves) port.start((Gateway.OverHttp) this::handle);
        listener =
                Listener.open(
                        new ListenerSettings(Addresses.loopback(0), false, 100, 1, patience),
                        port,
                        loops,
                        this,
                        Optional.empty());
    }

    private void handle(HttpExchange exchange) {
        exchange.onAbort(() -> aborted.add(exchange.path()));
        switch (exchange.path()) {
            case "/echo" ->
                    exchange.readAll(
                            MAX_BODY_BYTES,
                            body -> loop.execute(() -> exchange.respond(200, List.of(), body)),
                            () -> exchange.respond(413, List.of(), Bytes.EMPTY));
            case "/endless" -> {
                Runnable fill =
                        () -> {
                            while (exchange.isWritable())
                                exchange.write(Bytes.wrap(new byte[10_000]));
                        };
                exchange.start(200, List.of());
                exchange.onWritable(fill);
                fill.run();
            }
            case "/huge" -> exchange.respond(200, List.of(), Bytes.wrap(new byte[34 << 20]));
            case "/silent" -> {}
            default -> exchange.respond(404, List.of(), Bytes.EMPTY);
        }
    }

    @Override
    public void refused(String port, java.net.SocketAddress from, RefusalReason why, String words) {
        refusals.add(why);
    }

    @Override
    public void refusedBy(java.net.SocketAddress peer, io.capstan.core.request.Refusal why) {}

    Socket connect() throws IOException {
        Socket socket = new Socket(listener.address().getAddress(), listener.address().getPort());
        socket.setSoTimeout(20_000);
        return socket;
    }

    void setPause(Optional<String> why) {
        listener.setPause(why);
    }

    void stopListening() {
        listener.close();
    }

    @Override
    public void close() {
        listener.close();
        loop.close();
        loops.close();
        transport.close();
    }
}
