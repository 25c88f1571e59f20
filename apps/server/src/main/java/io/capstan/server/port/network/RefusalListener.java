package io.capstan.server.port.network;

import io.capstan.core.request.Refusal;
import java.net.SocketAddress;

/// Is notified of connections that a port refused or closed. Called from the ports' threads; must
/// not block.
public interface RefusalListener {
    /// `port`: `native`, `admin` or `sql`; `words`: the explanation for the other side.
    void refused(String port, SocketAddress from, RefusalReason why, String words);

    /// A peer refuses this node's frames, for this reason.
    void refusedBy(SocketAddress peer, Refusal why);
}
