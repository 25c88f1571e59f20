package io.capstan.server.http;

import io.capstan.core.Bytes;
import io.capstan.serving.http.Header;
import io.capstan.serving.session.ClientConnection;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// An exchange in HTTP/1.1. A streamed response is sent in chunks; to a client of HTTP/1.0 it ends
/// with the connection.
final class Http1Exchange extends ServedExchange {
    private static final Bytes CONTINUE = Bytes.utf8("HTTP/1.1 100 Continue\r\n\r\n");
    private static final Bytes LINE_END = Bytes.utf8("\r\n");

    private final ClientConnection connection;
    private final Http1Session session;
    private final boolean knowsChunks;
    private final boolean wantsBody;
    private boolean keepsAlive;
    private boolean hasStarted;
    private boolean awaitsWritability;

    Http1Exchange(HttpContext context, Http1Session session, HttpRequest request) {
        super(context, request.method().name(), request.uri(), headersOf(request));
        this.session = session;
        connection = context.connection();
        knowsChunks = !request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        keepsAlive = HttpUtil.isKeepAlive(request);
        wantsBody = !method().equals("HEAD");
        if (HttpUtil.is100ContinueExpected(request)) connection.write(CONTINUE);
    }

    private static List<Header> headersOf(HttpRequest request) {
        List<Header> headers = new ArrayList<>();
        request.headers()
                .iteratorCharSequence()
                .forEachRemaining(field ->
                        headers.add(
                                new Header(
                                        field.getKey().toString().toLowerCase(Locale.ROOT),
                                        field.getValue().toString())));
        return headers;
    }

    /// A response after which the connection closes.
    static Bytes lastResponse(int status, String message) {
        return Bytes.utf8(
                statusLine(status)
                        + "connection: close\r\ncontent-length: "
                        + (message.length() + 1)
                        + "\r\n\r\n"
                        + message
                        + "\n");
    }

    private static StringBuilder statusLine(int status) {
        return new StringBuilder(256)
                .append("HTTP/1.1 ")
                .append(HttpResponseStatus.valueOf(status))
                .append("\r\n");
    }

    boolean keepsAlive() {
        return keepsAlive;
    }

    boolean hasStarted() {
        return hasStarted;
    }

    @Override
    void watch() {
        session.watch();
    }

    @Override
    public boolean isHttp2() {
        return false;
    }

    @Override
    public void pauseBody(boolean pauses) {
        if (isPaused && !pauses) connection.wake();
        isPaused = pauses;
    }

    @Override
    public void respond(int status, List<Header> headers, Bytes body) {
        if (isOver) return;
        writeHead(
                statusLine(status).append("content-length: ").append(body.length()).append("\r\n"),
                headers);
        if (wantsBody) connection.write(body);
        ended();
    }

    @Override
    public void start(int status, List<Header> headers) {
        if (isOver) return;
        keepsAlive &= knowsChunks;
        writeHead(
                statusLine(status).append(knowsChunks ? "transfer-encoding: chunked\r\n" : ""),
                headers);
    }

    private void writeHead(StringBuilder head, List<Header> headers) {
        hasStarted = true;
        keepsAlive &= connection.endReason() == null;
        if (!keepsAlive) head.append("connection: close\r\n");
        else if (!knowsChunks) head.append("connection: keep-alive\r\n");
        writeFields(head, headers);
    }

    /// A value that came from a client must not begin a line of its own.
    private void writeFields(StringBuilder text, List<Header> fields) {
        for (Header field : fields)
            text.append(field.name())
                    .append(": ")
                    .append(field.value().replace('\r', ' ').replace('\n', ' '))
                    .append("\r\n");
        connection.write(Bytes.utf8(text.append("\r\n").toString()));
    }

    @Override
    public void write(Bytes part) {
        if (isOver || part.isEmpty() || !wantsBody) return;
        if (knowsChunks) connection.write(Bytes.utf8(Integer.toHexString(part.length()) + "\r\n"));
        connection.write(part);
        if (knowsChunks) connection.write(LINE_END);
    }

    @Override
    public void end(List<Header> trailers) {
        if (isOver) return;
        if (knowsChunks && wantsBody) writeFields(new StringBuilder("0\r\n"), trailers);
        ended();
    }

    private void ended() {
        finish();
        if (!keepsAlive && !knowsChunks) session.close();
        else connection.wake();
    }

    @Override
    public boolean isWritable() {
        boolean isWritable = !isOver && connection.isWritable();
        awaitsWritability |= !isWritable;
        return isWritable;
    }

    void notifyIfWritable() {
        if (!awaitsWritability || !connection.isWritable()) return;
        awaitsWritability = false;
        becameWritable();
    }

    @Override
    public void abort() {
        if (!isOver) session.close();
    }
}
