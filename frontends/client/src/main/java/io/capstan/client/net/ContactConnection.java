package io.capstan.client.net;

import io.capstan.core.Bytes;

/// Carries a client's frames to one contact. Used only on the client's event loop.
sealed interface ContactConnection permits NodeConnection, LocalConnection {
    void send(Bytes frame);

    /// Whether frames wait for the connection.
    boolean isWaiting();

    /// Drops the frames that wait for the connection.
    void dropWaiting();

    void close();
}
