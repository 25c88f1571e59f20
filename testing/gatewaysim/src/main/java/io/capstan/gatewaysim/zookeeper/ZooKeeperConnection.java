package io.capstan.gatewaysim.zookeeper;

import io.capstan.core.Bytes;
import io.capstan.sim.gateway.TcpClient;
import io.capstan.zookeeper.wire.OpCode;
import io.capstan.zookeeper.wire.Records;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.WatcherEvent;

/// A client's connection. Every request gets one reply, which is empty if the connection breaks.
public final class ZooKeeperConnection {
    private static final int PING_XID = -2;

    /// Hears what is no reply.
    public interface Listener {
        /// The timeout is 0 if the session has expired.
        default void greeted(ConnectResponse greeting) {}

        default void frameArrived() {}

        default void event(WatcherEvent event) {}

        default void closed() {}
    }

    private record Waiting(int xid, OpCode type, Consumer<Optional<Reply>> then) {}

    private final TcpClient tcp;
    private final Listener listener;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private int lastXid;
    private boolean isGreeted;
    private boolean isClosed;

    /// `session` is an earlier greeting, or [#newSession].
    public ZooKeeperConnection(TcpClient tcp, ConnectResponse session, Listener listener) {
        this.tcp = tcp;
        this.listener = listener;
        tcp.onData(this::received);
        tcp.onClose(this::closed);
        tcp.send(
                Records.frame(
                        new ConnectRequest(
                                0,
                                0,
                                session.getTimeOut(),
                                session.getSessionId(),
                                session.getPasswd(),
                                false),
                        List.of()));
    }

    public static ConnectResponse newSession(int timeoutMillis) {
        return new ConnectResponse(0, timeoutMillis, 0, new byte[0], false);
    }

    public void send(Request request, Consumer<Optional<Reply>> then) {
        if (isClosed) {
            then.accept(Optional.empty());
            return;
        }
        waiting.add(new Waiting(++lastXid, request.type(), then));
        tcp.send(Records.frame(new RequestHeader(lastXid, request.type().number), request.body()));
    }

    /// Sends a ping or credentials, whose answers may overtake others.
    void sendUnordered(Request request) {
        tcp.send(Records.frame(new RequestHeader(PING_XID, request.type().number), request.body()));
    }

    boolean isServing() {
        return isGreeted && !isClosed;
    }

    public boolean isClosed() {
        return isClosed;
    }

    public void close() {
        tcp.close();
        closed();
    }

    private void received() {
        while (!isClosed
                && tcp.unread().length() >= Integer.BYTES
                && tcp.unread().length() >= Integer.BYTES + tcp.unread().intAt(0)) {
            Bytes frame = tcp.take(tcp.take(Integer.BYTES).intAt(0));
            if (isGreeted) receive(frame);
            else {
                isGreeted = true;
                listener.greeted(new Records(frame).next(new ConnectResponse()));
            }
        }
    }

    private void receive(Bytes frame) {
        var in = new Records(frame);
        ReplyHeader head = in.next(new ReplyHeader());
        listener.frameArrived();
        if (head.getXid() == Records.EVENT_XID) listener.event(in.next(new WatcherEvent()));
        if (head.getXid() < 0) return;
        Waiting first = waiting.remove();
        if (first.xid != head.getXid())
            throw new IllegalStateException(
                    "answer " + head.getXid() + " has overtaken " + first.xid);
        first.then.accept(Optional.of(Reply.of(first.type, head, frame)));
    }

    private void closed() {
        if (isClosed) return;
        isClosed = true;
        while (!waiting.isEmpty()) waiting.remove().then.accept(Optional.empty());
        listener.closed();
    }
}
