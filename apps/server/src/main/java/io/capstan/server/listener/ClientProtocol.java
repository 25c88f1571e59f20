package io.capstan.server.listener;

import io.capstan.core.Bytes;
import io.capstan.serving.session.GatewaySession;

/// What a listener needs from the protocol that its clients speak.
public interface ClientProtocol {
    /// The port's name in metrics, logs and thread names, and the flag that sets its address:
    /// `sql`.
    String portName();

    /// The protocol's name in a sentence: `SQL`.
    String displayName();

    /// What to tell a client that tries to log in to a secure node without TLS.
    String tlsRemedy();

    /// A message that clients accept between any two others, and that changes nothing. Writing it
    /// shows whether a client has left. Empty if the protocol has none.
    Bytes harmlessMessage();

    /// Creates the session of a new connection, on the loop. The session calls
    /// [OpenConnections#admit] once its client has logged in.
    GatewaySession open(SocketConnection socket, OpenConnections connections);

    /// Whether its sessions may run on several loops at once. Otherwise all share the host's.
    default boolean allowsSessionLoops() {
        return false;
    }

    /// Memory for large messages that are being read or carried out; beyond it, they are refused.
    default int creditBytes() {
        return 128 << 20;
    }
}
