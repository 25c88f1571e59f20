package io.capstan.server.http;

import io.capstan.core.Bytes;
import io.capstan.server.port.network.RefusalReason;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.ConnectionEnded;
import io.capstan.serving.session.GatewaySession;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/// A connection in HTTP/1.1. Its exchanges run one after another; further requests wait unread.
final class Http1Session implements GatewaySession {
    private static final int MAX_LINE_BYTES = 8 << 10;
    private static final long CHECK_MILLIS = 1_000;

    private final HttpContext context;
    private final ClientConnection connection;
    private final EmbeddedChannel decoder =
            new EmbeddedChannel(
                    new HttpRequestDecoder(
                            new HttpDecoderConfig()
                                    .setMaxInitialLineLength(MAX_LINE_BYTES)
                                    .setMaxHeaderSize(HttpSession.MAX_HEADER_BYTES)
                                    .setMaxChunkSize(64 << 10)));
    private @Nullable Http1Exchange current;
    private boolean awaitsHead = true;
    private boolean isClosed;

    Http1Session(HttpContext context, Bytes first) {
        this.context = context;
        connection = context.connection();
        decode(first);
    }

    private void decode(Bytes input) {
        var _ = decoder.writeInbound(Unpooled.wrappedBuffer(input.asBuffer()));
    }

    @Override
    public void advance() {
        try {
            while (!isClosed && step()) {}
        } catch (ConnectionEnded _) {
            if (current == null || current.isOver || !current.isRequestComplete) close();
        }
        if (isClosed) return;
        if (connection.isCancelled()) close();
        else if (connection.isOverdue()) checkTime();
        else if (current != null) current.notifyIfWritable();
    }

    /// Returns whether there may be more to do.
    private boolean step() {
        Http1Exchange exchange = current;
        if (exchange != null && exchange.isOver && exchange.isRequestComplete) {
            current = null;
            if (!exchange.keepsAlive() || connection.endReason() != null) close();
            return true;
        }
        if (exchange == null
                ? !connection.isWritable()
                : exchange.isRequestComplete || (exchange.isPaused && !exchange.isOver))
            return false;
        HttpObject next = decoder.readInbound();
        if (next == null) return readMore();
        try {
            accept(next);
        } finally {
            ReferenceCountUtil.release(next);
        }
        return true;
    }

    private boolean readMore() {
        Bytes input = connection.read();
        if (input.isEmpty()) return false;
        decode(input);
        if (current == null && !awaitsHead && decoder.inboundMessages().isEmpty()) {
            awaitsHead = true;
            connection.setDeadline(HttpSession.HEAD_TIMEOUT_MILLIS);
        }
        return true;
    }

    private void accept(HttpObject part) {
        if (part.decoderResult().isFailure()) {
            boolean isTooLong = part.decoderResult().cause() instanceof TooLongFrameException;
            if (isTooLong)
                refuse(431, RefusalReason.OVERSIZE, "the head of the request is too large");
            else refuse(400, RefusalReason.MALFORMED, "the request is not valid HTTP/1.1");
        } else if (part instanceof HttpRequest request) {
            awaitsHead = false;
            connection.setDeadline(ClientConnection.NO_DEADLINE);
            current = new Http1Exchange(context, this, request);
            current.begin();
        } else if (current != null) {
            current.received(((HttpContent) part).content(), part instanceof LastHttpContent);
        }
    }

    void watch() {
        connection.setDeadline(CHECK_MILLIS);
    }

    private void checkTime() {
        connection.setDeadline(ClientConnection.NO_DEADLINE);
        if (awaitsHead || (current != null && current.isOverdue(System.nanoTime())))
            refuse(408, RefusalReason.SLOW, "the request was not completed in time");
        else if (current != null && current.holdsIncompleteRequest()) watch();
        connection.wake();
    }

    private void refuse(int status, RefusalReason why, String words) {
        if (current == null || !current.hasStarted())
            connection.write(Http1Exchange.lastResponse(status, words));
        context.refusals().accept(why, words);
        close();
    }

    void close() {
        if (isClosed) return;
        isClosed = true;
        if (current != null) current.aborted();
        var _ = decoder.finishAndReleaseAll();
        connection.close();
    }
}
