package io.capstan.verify.live.soak;

import io.capstan.client.net.Address;
import io.capstan.verify.live.wire.WireSession;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A connection that is opened when it is needed, each time to the next node.
final class RotatingSession<S extends WireSession> {
    private final List<Address> nodes;
    private final Function<Address, S> connect;
    private int next;
    private @Nullable S open;

    RotatingSession(List<Address> nodes, int first, Function<Address, S> connect) {
        this.nodes = nodes;
        this.next = first;
        this.connect = connect;
    }

    S get() {
        if (open == null) open = connect.apply(nodes.get(next++ % nodes.size()));
        return open;
    }

    void close() {
        if (open != null) open.close();
        open = null;
    }
}
