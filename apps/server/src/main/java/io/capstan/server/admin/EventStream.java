package io.capstan.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;

/// An open response of server-sent events, for any thread.
///
/// Each event must replace those before it: a client that has not read the last one misses the
/// next, so that at most one waits in memory.
public final class EventStream {
    /// A client that misses this many events in a row is disconnected.
    private static final int MAX_MISSED = 20;

    private final Channel channel;
    private ChannelFuture lastWrite;
    private int missed;

    EventStream(Channel channel) {
        this.channel = channel;
        lastWrite = channel.newSucceededFuture();
    }

    /// Sends one line of text as an event.
    public synchronized void send(String line) {
        missed = lastWrite.isDone() ? 0 : missed + 1;
        if (missed >= MAX_MISSED) close();
        if (missed > 0 || !isOpen()) return;
        byte[] event = ("data: " + line + "\n\n").getBytes(UTF_8);
        lastWrite = channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(event)));
    }

    public boolean isOpen() {
        return channel.isActive();
    }

    public void close() {
        if (!isOpen()) return;
        var _ = channel.close();
    }
}
