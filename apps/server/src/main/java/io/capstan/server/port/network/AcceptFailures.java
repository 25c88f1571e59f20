package io.capstan.server.port.network;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Logs why a port cannot accept a connection, which mostly means that the process has too many
/// open files. Netty then pauses the port for a second and tries again.
final class AcceptFailures extends ChannelInboundHandlerAdapter {
    private static final System.Logger LOG = System.getLogger("capstan.network");

    private AcceptFailures() {}

    /// Call this once the channel listens: Netty's own handler, which pauses the port, must come
    /// before this one.
    static void log(Channel listener) {
        listener.pipeline().addLast(new AcceptFailures());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.log(
                System.Logger.Level.WARNING,
                "cannot accept connections on {0}: {1}. Raise the limit of open files"
                        + " (ulimit -n, or LimitNOFILE in a systemd unit) or close connections",
                context.channel().localAddress(),
                cause.getMessage());
    }
}
