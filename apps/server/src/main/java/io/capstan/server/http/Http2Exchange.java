package io.capstan.server.http;

import io.capstan.core.Bytes;
import io.capstan.serving.http.Header;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Error;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An exchange on a stream of HTTP/2, with its two windows. What the client's windows do not take
/// yet waits here, and is charged to the connection.
final class Http2Exchange extends ServedExchange {
    final int id;

    /// The credit for the stream itself.
    final int charge;

    long sendWindow;
    boolean awaitsWritability;

    private final Http2Session session;
    private final HttpContext context;
    private final ArrayDeque<Bytes> waiting = new ArrayDeque<>(1);
    private @Nullable List<Header> trailers;
    private int waitingBytes;
    private long progressNanos;
    private int unacknowledgedBytes;
    private boolean isClosed;

    Http2Exchange(
            HttpContext context,
            Http2Session session,
            int id,
            int charge,
            String method,
            String target,
            List<Header> headers) {
        super(context, method, target, headers);
        this.context = context;
        this.session = session;
        this.id = id;
        this.charge = charge;
    }

    void receivedData(ByteBuf part, int paddingBytes, boolean isLast) {
        unacknowledgedBytes += part.readableBytes() + paddingBytes;
        if (isRequestComplete) reset(Http2Error.STREAM_CLOSED);
        else if (unacknowledgedBytes > Http2Session.STREAM_WINDOW_BYTES)
            reset(Http2Error.FLOW_CONTROL_ERROR);
        else received(part, isLast);
        acknowledge();
    }

    private void acknowledge() {
        if (isPaused
                || isClosed
                || isRequestComplete
                || unacknowledgedBytes < Http2Session.STREAM_WINDOW_BYTES / 2) return;
        session.output().windowUpdate(id, unacknowledgedBytes);
        unacknowledgedBytes = 0;
    }

    @Override
    void watch() {
        session.watch();
    }

    boolean needsWatching() {
        return holdsIncompleteRequest() || !waiting.isEmpty();
    }

    @Override
    boolean isOverdue(long nowNanos) {
        return super.isOverdue(nowNanos)
                || (!waiting.isEmpty() && nowNanos - progressNanos > context.patience().toNanos());
    }

    @Override
    public boolean isHttp2() {
        return true;
    }

    @Override
    public void pauseBody(boolean pauses) {
        isPaused = pauses;
        acknowledge();
    }

    @Override
    public void respond(int status, List<Header> headers, Bytes body) {
        if (isOver) return;
        if (body.isEmpty() || method().equals("HEAD")) {
            session.output().headers(id, status, headers, true);
            finish();
            responseSent();
        } else {
            List<Header> all = new ArrayList<>(headers);
            all.add(new Header("content-length", Integer.toString(body.length())));
            start(status, all);
            write(body);
            end(List.of());
        }
    }

    @Override
    public void start(int status, List<Header> headers) {
        if (!isOver) session.output().headers(id, status, headers, false);
    }

    @Override
    public void write(Bytes part) {
        if (isOver) return;
        Bytes rest = waiting.isEmpty() ? send(part) : part;
        if (rest.isEmpty()) return;
        if (!session.hold(rest.length())) {
            reset(Http2Error.ENHANCE_YOUR_CALM);
            return;
        }
        if (waiting.isEmpty()) progressNanos = System.nanoTime();
        waiting.add(rest);
        waitingBytes += rest.length();
        session.blocked(this);
    }

    /// Returns what the windows do not take.
    private Bytes send(Bytes part) {
        int sent = 0;
        while (sent < part.length() && sendWindow > 0 && session.sendWindow > 0) {
            int length =
                    (int)
                            Math.min(
                                    Math.min(part.length() - sent, Http2Output.MAX_FRAME_BYTES),
                                    Math.min(sendWindow, session.sendWindow));
            session.output().data(id, part.slice(sent, sent + length), false);
            sent += length;
            sendWindow -= length;
            session.sendWindow -= length;
        }
        return sent == part.length() ? Bytes.EMPTY : part.slice(sent, part.length());
    }

    /// Returns whether nothing waits any more.
    boolean sendWaiting() {
        while (!waiting.isEmpty() && sendWindow > 0 && session.sendWindow > 0) {
            Bytes part = waiting.remove();
            Bytes rest = send(part);
            if (!rest.isEmpty()) waiting.addFirst(rest);
            waitingBytes -= part.length() - rest.length();
            session.unhold(part.length() - rest.length());
            progressNanos = System.nanoTime();
        }
        if (waiting.isEmpty() && trailers != null && !isClosed) sendEnd(trailers);
        return waiting.isEmpty();
    }

    @Override
    public void end(List<Header> fields) {
        if (isOver) return;
        finish();
        if (waiting.isEmpty()) sendEnd(fields);
        else trailers = fields;
    }

    private void sendEnd(List<Header> fields) {
        if (fields.isEmpty()) session.output().data(id, Bytes.EMPTY, true);
        else session.output().headers(id, Http2Output.NO_STATUS, fields, true);
        responseSent();
    }

    private void responseSent() {
        if (isRequestComplete) close();
        else reset(Http2Error.NO_ERROR);
    }

    @Override
    public boolean isWritable() {
        if (isOver) return false;
        if (waiting.isEmpty() && context.connection().isWritable()) return true;
        awaitsWritability = true;
        session.blocked(this);
        return false;
    }

    @Override
    public void abort() {
        if (!isOver) reset(Http2Error.INTERNAL_ERROR);
    }

    void reset(Http2Error error) {
        if (!isClosed) session.output().reset(id, error);
        close();
    }

    void close() {
        if (isClosed) return;
        isClosed = true;
        waiting.clear();
        session.unhold(waitingBytes);
        session.closed(this);
        aborted();
    }
}
