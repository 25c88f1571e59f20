package io.capstan.server.listener;

import io.capstan.core.Bytes;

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

    /// The number of the next connection. Only for the listener's thread.
    int newConnectionId();

    /// Serves a connection until it ends, on the connection's own thread. Calls
    /// [OpenConnections#admit] before it opens a session. The listener closes the socket
    /// afterwards.
    void serve(int id, SocketConnection socket, OpenConnections connections);
}
