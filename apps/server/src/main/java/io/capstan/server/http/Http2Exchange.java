package io.capstan.server.http;

import io.capstan.core.Bytes;
import io.capstan.serving.http.Header;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Error;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An exchange on a stream of HTTP/2, with its two windows. What the client's windows do not take
/// yet waits here, and is charged to the connection.
final class Http2Exchange extends ServedExchange {
    /// So much may wait without credit. The answer to a write is then never lost for lack of it.
    private static final int FREE_WAITING_BYTES = 1 << 10;

    final int id;

    /// The credit for the stream itself.
    final int charge;

    long sendWindow;
    boolean awaitsWritability;

    private final Http2Session session;
    private final HttpContext context;
    private final ArrayDeque<Bytes> waiting = new ArrayDeque<>(1);

    /// The body so far, while the session delays the call.
    private @Nullable ByteBuf delayedBody;

    private @Nullable List<Header> trailers;
    private int waitingBytes;
    private int chargedBytes;

    /// A part stays on the heap as a whole, and counts as waiting, until its last byte has left.
    private int sentOfFirstBytes;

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
        else if (delayedBody != null) keep(delayedBody, part, isLast);
        else received(part, isLast);
        acknowledge();
    }

    void delay() {
        delayedBody = Unpooled.buffer(0);
        isPaused = true;
    }

    private void keep(ByteBuf body, ByteBuf part, boolean isLast) {
        isRequestComplete = isLast;
        if (reserve(part.readableBytes())) body.writeBytes(part);
        else reset(Http2Error.REFUSED_STREAM);
    }

    /// Hands the call to the gateway, with what has arrived of its body.
    void serve() {
        ByteBuf body = Objects.requireNonNullElse(delayedBody, Unpooled.EMPTY_BUFFER);
        delayedBody = null;
        isPaused = false;
        if (body.isReadable()) release(body.readableBytes());
        begin();
        received(body, isRequestComplete);
        body.release();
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

    boolean isAnswerStalled(long nowNanos) {
        return !waiting.isEmpty() && nowNanos - progressNanos > context.patience().toNanos();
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
        session.answering(this);
        if (!isOver) session.output().headers(id, status, headers, false);
    }

    @Override
    public void write(Bytes part) {
        if (isOver) return;
        Bytes rest = waiting.isEmpty() ? send(part) : part;
        if (rest.isEmpty()) return;
        if (!setWaitingBytes(waitingBytes + part.length())) {
            // The call may have written, and any other code would tell the client that it has not.
            reset(Http2Error.INTERNAL_ERROR);
            return;
        }
        if (waiting.isEmpty()) progressNanos = System.nanoTime();
        waiting.add(rest);
        sentOfFirstBytes += part.length() - rest.length();
        session.blocked(this);
        session.watch();
    }

    /// False, without effect, if there is no credit for more.
    private boolean setWaitingBytes(int bytes) {
        int needed = Math.max(0, bytes - FREE_WAITING_BYTES);
        if (needed > chargedBytes && !context.connection().reserve(needed - chargedBytes))
            return false;
        if (needed < chargedBytes) context.connection().release(chargedBytes - needed);
        session.heldBytes += bytes - waitingBytes;
        chargedBytes = needed;
        waitingBytes = bytes;
        return true;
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
            sentOfFirstBytes += part.length() - rest.length();
            if (rest.isEmpty()) {
                setWaitingBytes(waitingBytes - sentOfFirstBytes);
                sentOfFirstBytes = 0;
            } else {
                waiting.addFirst(rest);
            }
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
        setWaitingBytes(0);
        session.closed(this);
        aborted();
    }
}
