package io.capstan.sim.gateway;

import io.capstan.core.Bytes;
import java.util.function.Consumer;

/// A client's side of a connection of bytes to a simulated gateway.
public final class TcpClient {
    private final Link link;
    private final SimulatedConnection connection;
    private Bytes unread = Bytes.EMPTY;
    private Runnable onData = () -> {};
    private Runnable onClose = () -> {};
    private boolean isClosed;

    TcpClient(Link link, Consumer<SimulatedConnection> accept) {
        this.link = link;
        connection = new SimulatedConnection(link, this);
        link.whenBrokenAtClient =
                () -> {
                    isClosed = true;
                    onClose.run();
                };
        link.toGateway(() -> accept.accept(connection));
    }

    public void send(Bytes bytes) {
        link.toGateway(() -> connection.received(bytes));
    }

    /// What has arrived and was not taken.
    public Bytes unread() {
        return unread;
    }

    public Bytes take(int count) {
        Bytes taken = unread.slice(0, count);
        unread = unread.slice(count, unread.length());
        return taken;
    }

    /// The listener runs when more is [#unread].
    public void onData(Runnable listener) {
        onData = listener;
    }

    /// The listener runs once, whoever has closed the connection.
    public void onClose(Runnable listener) {
        onClose = listener;
    }

    /// A client that does not read makes the connection unwritable.
    public void setReading(boolean reads) {
        link.setReading(reads);
    }

    public void close() {
        link.cut();
    }

    public boolean isClosed() {
        return isClosed;
    }

    void received(Bytes bytes) {
        unread = unread.concat(bytes);
        onData.run();
    }
}
