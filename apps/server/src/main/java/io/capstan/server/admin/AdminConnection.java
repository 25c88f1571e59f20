package io.capstan.server.admin;

import io.capstan.server.port.IoErrorText;
import io.capstan.server.port.network.RefusalReason;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/// One connection to the admin port. It answers one request at a time. A refused client gets the
/// reason, and has [#LINGER_MILLIS] to read it before the connection closes. Used only by the admin
/// thread.
final class AdminConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final long LINGER_MILLIS = 1_000;

    /// RFC 9110 5.6.7 wants two digits for the day; `RFC_1123_DATE_TIME` gives one on days 1 to 9.
    private static final DateTimeFormatter HTTP_DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US);

    private enum State {
        /// Waiting for the first byte of a request.
        IDLE,
        /// Receiving a request.
        RECEIVING,
        /// Waiting for the handler, which has its own deadline.
        HANDLING,
        /// Sending the response.
        RESPONDING,
        /// Sending events until either side closes.
        STREAMING,
        /// Closing; no further responses.
        CLOSING
    }

    private final AdminHttp port;
    private final AdminLimits bounds;

    private final SocketChannel channel;
    private State state = State.IDLE;
    private boolean hasSentRequest;
    private long stateSinceNanos = System.nanoTime();

    AdminConnection(AdminHttp port, AdminLimits bounds, SocketChannel channel) {
        this.port = port;
        this.bounds = bounds;

        this.channel = channel;
    }

    /// Notices the first byte of a request.
    ChannelInboundHandler receiveDetector() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
                if (state == State.IDLE) state = State.RECEIVING;
                super.channelRead(context, bytes);
            }
        };
    }

    /// Assembles a request; refuses one whose body is too large.
    HttpObjectAggregator requestAggregator() {
        return new HttpObjectAggregator(AdminLimits.MAX_CONSOLE_BODY_BYTES) {
            @Override
            protected boolean isContentLengthInvalid(HttpMessage request, int ofAnyPath) {
                return super.isContentLengthInvalid(request, maxBodyBytes(request));
            }

            @Override
            protected void handleOversizedMessage(
                    ChannelHandlerContext context, HttpMessage request) {
                refuseLargeBody(request);
            }
        };
    }

    private static int maxBodyBytes(HttpMessage message) {
        return message instanceof HttpRequest request
                        && (ConsoleHandler.serves(request.uri())
                                || request.uri().equals(AdminLimits.BUILD_TASK_PATH))
                ? AdminLimits.MAX_CONSOLE_BODY_BYTES
                : AdminLimits.MAX_BODY_BYTES;
    }

    private void refuseLargeBody(HttpMessage request) {
        refuse(
                AdminResponse.TOO_LARGE,
                RefusalReason.OVERSIZE,
                "the request has more than " + maxBodyBytes(request) + " bytes in its body");
    }

    /// How long the connection has waited for a request; 0 while one is being answered.
    long idleNanos(long now) {
        return state == State.IDLE || state == State.RECEIVING ? now - stateSinceNanos : 0;
    }

    /// Refuses or closes the connection if a timeout has passed.
    void checkTimeout(long now) {
        long waited = now - stateSinceNanos;
        long timeoutNanos =
                (hasSentRequest ? bounds.idleTimeout() : bounds.firstRequestTimeout()).toNanos();
        switch (state) {
            case IDLE -> {
                if (waited <= timeoutNanos) return;
                if (hasSentRequest) closeNow();
                else refuseSlow(RefusalReason.SILENT, timeoutNanos);
            }
            case RECEIVING -> {
                if (waited > timeoutNanos) refuseSlow(RefusalReason.SLOW, timeoutNanos);
            }
            case RESPONDING -> {
                if (waited <= bounds.responseTimeout().toNanos()) return;
                port.reportRefusal(
                        channel.remoteAddress(),
                        RefusalReason.DEAF,
                        "the client does not read its response");
                closeNow();
            }
            case HANDLING, STREAMING, CLOSING -> {}
        }
    }

    private void refuseSlow(RefusalReason why, long timeoutNanos) {
        refuse(
                AdminResponse.TOO_SLOW,
                why,
                "no complete request within "
                        + TimeUnit.NANOSECONDS.toMillis(timeoutNanos)
                        + " ms; send it in one piece");
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        port.opened(this, channel);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (state == State.CLOSING || state == State.STREAMING) return;
        if (request.decoderResult().isFailure()) {
            refuseMalformed(request.decoderResult().cause());
            return;
        }
        if (request.content().readableBytes() > maxBodyBytes(request)) {
            refuseLargeBody(request);
            return;
        }
        hasSentRequest = true;
        state = State.HANDLING;
        channel.config().setAutoRead(false);
        AdminQuery asked = AdminQuery.of(request);
        boolean headOnly = request.method().equals(HttpMethod.HEAD);
        boolean stays = HttpUtil.isKeepAlive(request);
        port.handle(channel, asked)
                .whenCompleteAsync(
                        (page, failure) -> {
                            if (failure == null) respond(page, headOnly, stays);
                            else exceptionCaught(context, failure);
                        },
                        channel.eventLoop());
    }

    private void refuseMalformed(Throwable why) {
        switch (why) {
            case TooLongHttpLineException _ ->
                    refuse(
                            AdminResponse.LONG_LINE,
                            RefusalReason.OVERSIZE,
                            "the first line of the request has more than "
                                    + AdminLimits.MAX_LINE_BYTES
                                    + " bytes");
            case TooLongHttpHeaderException _ ->
                    refuse(
                            AdminResponse.LARGE_HEADERS,
                            RefusalReason.OVERSIZE,
                            "the request has more than "
                                    + AdminLimits.MAX_HEADER_BYTES
                                    + " bytes of headers");
            default ->
                    refuse(
                            AdminResponse.BAD_REQUEST,
                            RefusalReason.MALFORMED,
                            "this is not an HTTP request");
        }
    }

    private void respond(AdminResponse page, boolean headOnly, boolean stays) {
        if (state == State.CLOSING) return;
        if (page.subscriber().isPresent() && !headOnly) {
            page.subscriber().get().accept(beginStream(page));
            return;
        }
        state = State.RESPONDING;
        stateSinceNanos = System.nanoTime();
        channel.writeAndFlush(response(page, headOnly, stays))
                .addListener(sent -> {
                    if (!sent.isSuccess()) closeNow();
                    else if (!stays) closeAfterLinger();
                    else awaitNextRequest();
                });
    }

    private EventStream beginStream(AdminResponse page) {
        state = State.STREAMING;
        var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        head.headers().set(HttpHeaderNames.CONTENT_TYPE, page.type());
        page.headers().forEach(head.headers()::set);
        HttpUtil.setTransferEncodingChunked(head, true);
        var _ = channel.writeAndFlush(head);
        // Only a channel that reads notices that the client has left.
        channel.config().setAutoRead(true);
        return new EventStream(channel);
    }

    private void awaitNextRequest() {
        if (state == State.CLOSING) return;
        state = State.IDLE;
        stateSinceNanos = System.nanoTime();
        channel.config().setAutoRead(true);
    }

    private static FullHttpResponse response(AdminResponse page, boolean headOnly, boolean stays) {
        byte[] body = page.body().getBytes(StandardCharsets.UTF_8);
        FullHttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(page.status()),
                        headOnly ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, page.type())
                .set(HttpHeaderNames.CONTENT_LENGTH, body.length)
                .set(HttpHeaderNames.DATE, httpDate(Instant.now()));
        if (page.status() == AdminResponse.WRONG_METHOD)
            response.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
        page.headers().forEach(response.headers()::set);
        if (!stays) response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        return response;
    }

    static String httpDate(Instant time) {
        return HTTP_DATE.format(time.atZone(ZoneOffset.UTC));
    }

    /// Sends the reason, then closes the connection after the client had time to read it.
    void refuse(int status, RefusalReason why, String words) {
        if (state == State.CLOSING) return;
        port.reportRefusal(channel.remoteAddress(), why, words);
        channel.writeAndFlush(
                        response(AdminResponse.error(status, why.code(), words), false, false))
                .addListener(_ -> closeAfterLinger());
        state = State.CLOSING;
    }

    /// Reads and discards further input: closing with unread input would reset the connection, and
    /// the client would lose the response.
    private void closeAfterLinger() {
        state = State.CLOSING;
        channel.config().setAutoRead(true);
        var _ = channel.shutdownOutput();
        var _ = channel.eventLoop().schedule(this::closeNow, LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void closeNow() {
        var _ = channel.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        state = State.CLOSING;
        port.closed(this, channel);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        switch (cause) {
            case IOException _ -> closeNow();
            // This includes more than 128 pipelined requests.
            case DecoderException bad ->
                    refuse(
                            AdminResponse.BAD_REQUEST,
                            RefusalReason.MALFORMED,
                            "cannot read the request: " + messageOf(bad));
            default ->
                    refuse(
                            AdminResponse.FAILED,
                            RefusalReason.MALFORMED,
                            "cannot answer the request: " + IoErrorText.of(cause));
        }
    }

    private static String messageOf(DecoderException bad) {
        return String.valueOf(
                bad.getCause() == null ? bad.getMessage() : bad.getCause().getMessage());
    }
}
