package io.capstan.gatewaysim.kafka;

import io.capstan.core.Bytes;
import io.capstan.gatewaysim.kafka.wire.Call;
import io.capstan.gatewaysim.kafka.wire.Reply;
import io.capstan.sim.gateway.TcpClient;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/// A client's connection. Every call gets one reply, which is [Reply#none] if the connection
/// breaks.
public final class KafkaConnection {
    private record Waiting<T>(int correlationId, Call<T> call, Consumer<Reply<T>> then) {
        void answer(Bytes frame) {
            then.accept(call.reply(correlationId, frame));
        }

        void fail() {
            then.accept(Reply.none());
        }
    }

    private final TcpClient tcp;
    private final ArrayDeque<Waiting<?>> waiting = new ArrayDeque<>();
    private int lastCorrelationId;
    private boolean isClosed;

    public KafkaConnection(TcpClient tcp) {
        this.tcp = tcp;
        tcp.onData(this::received);
        tcp.onClose(this::closed);
    }

    /// Running the result closes the connection, unless the call has been answered.
    public <T> Runnable send(Call<T> call, Consumer<Reply<T>> then) {
        int id = ++lastCorrelationId;
        waiting.add(new Waiting<>(id, call, then));
        if (isClosed) closed();
        else tcp.send(call.frame(id));
        return () -> {
            if (!waiting.isEmpty() && waiting.getFirst().correlationId <= id) close();
        };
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
                && tcp.unread().length() >= Integer.BYTES + tcp.unread().intAt(0))
            waiting.remove().answer(tcp.take(tcp.take(Integer.BYTES).intAt(0)));
    }

    private void closed() {
        isClosed = true;
        while (!waiting.isEmpty()) waiting.remove().fail();
    }
}
