package io.capstan.server.http;

import io.capstan.core.Bytes;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.http.Header;
import io.capstan.serving.http.HttpExchange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What exchanges of both versions of HTTP have in common: the request's head, the gateway's
/// listeners, and the credit. A listener that throws ends only its own exchange.
abstract class ServedExchange implements HttpExchange {
    private final HttpContext context;
    private final String method;
    private final String target;
    private final List<Header> headers;
    private @Nullable BodyListener body;
    private Runnable onWritable = () -> {};
    private Runnable onAbort = () -> {};
    private int reservedBytes;
    private long reservedSinceNanos;

    boolean isRequestComplete;
    boolean isPaused;

    /// The gateway has ended its response, or the exchange was aborted.
    boolean isOver;

    ServedExchange(HttpContext context, String method, String target, List<Header> headers) {
        this.context = context;
        this.method = method;
        this.target = target;
        this.headers = headers;
    }

    /// The connection must look at [#isOverdue] from now on.
    abstract void watch();

    final void begin() {
        guarded(() -> context.handler().accept(this));
    }

    final void received(ByteBuf part, boolean isLast) {
        isRequestComplete |= isLast;
        BodyListener listener = body;
        if (listener == null || isOver) return;
        guarded(() -> {
            if (part.isReadable()) listener.data(Bytes.wrap(ByteBufUtil.getBytes(part)));
            if (isLast && !isOver) listener.end();
        });
    }

    final void becameWritable() {
        if (!isOver) guarded(onWritable);
    }

    /// The client has left, or the connection has given the exchange up.
    final void aborted() {
        if (isOver) return;
        finish();
        guarded(onAbort);
    }

    final void finish() {
        isOver = true;
        context.connection().release(reservedBytes);
        reservedBytes = 0;
    }

    final boolean holdsIncompleteRequest() {
        return reservedBytes > 0 && !isRequestComplete;
    }

    final boolean isOverdue(long nowNanos) {
        return holdsIncompleteRequest()
                && nowNanos - reservedSinceNanos > context.patience().toNanos();
    }

    private void guarded(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError defect) {
            context.connection().reportDefect(defect);
            abort();
        }
    }

    @Override
    public final String method() {
        return method;
    }

    @Override
    public final String path() {
        int mark = target.indexOf('?');
        return mark < 0 ? target : target.substring(0, mark);
    }

    @Override
    public final String query() {
        int mark = target.indexOf('?');
        return mark < 0 ? "" : target.substring(mark + 1);
    }

    @Override
    public final @Nullable String header(String name) {
        for (Header header : headers) if (header.name().equals(name)) return header.value();
        return null;
    }

    @Override
    public final List<Header> headers() {
        return headers;
    }

    @Override
    public final RemoteClient client() {
        return context.client();
    }

    @Override
    public final void readBody(BodyListener listener) {
        body = listener;
    }

    @Override
    public final boolean reserve(int bytes) {
        if (isOver || !context.connection().reserve(bytes)) return false;
        if (reservedBytes == 0) reservedSinceNanos = System.nanoTime();
        reservedBytes += bytes;
        if (!isRequestComplete) watch();
        return true;
    }

    @Override
    public final void release(int bytes) {
        if (isOver) return;
        reservedBytes -= bytes;
        context.connection().release(bytes);
    }

    @Override
    public final void onWritable(Runnable listener) {
        onWritable = listener;
    }

    @Override
    public final void onAbort(Runnable listener) {
        onAbort = listener;
    }
}
