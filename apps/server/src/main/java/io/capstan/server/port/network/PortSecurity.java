package io.capstan.server.port.network;

import io.capstan.core.Bytes;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;

/// Secures the connections of the native port.
public interface PortSecurity {
    /// An insecure node encrypts nothing, and believes every frame.
    PortSecurity NONE =
            new PortSecurity() {
                @Override
                public FrameGuard accepted(Channel channel) {
                    return _ -> true;
                }

                @Override
                public void connecting(Channel channel, SocketAddress node) {}

                @Override
                public Socket connected(Socket socket) {
                    return socket;
                }
            };

    /// Sees every frame of one accepted connection first.
    interface FrameGuard {
        /// Whether the node gets the frame. Throws [ConnectionRefused] to end the connection.
        boolean admits(Bytes frame);
    }

    FrameGuard accepted(Channel channel);

    /// Prepares a connection to another node, before anything is written.
    void connecting(Channel channel, SocketAddress node);

    /// The same for a blocking socket; returns the one to use.
    Socket connected(Socket socket) throws IOException;
}
