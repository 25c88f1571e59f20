package io.capstan.server.http;

import io.capstan.core.Bytes;
import io.capstan.serving.http.Header;
import io.capstan.serving.session.ClientConnection;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.nio.ByteBuffer;
import java.util.List;

/// Writes the frames of one HTTP/2 connection (RFC 9113, section 6).
final class Http2Output {
    /// Every client accepts frames of this size.
    static final int MAX_FRAME_BYTES = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;

    /// The status of trailers, which have none.
    static final int NO_STATUS = 0;

    private final ClientConnection connection;
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final ByteBuf block = Unpooled.buffer(128);

    Http2Output(ClientConnection connection) {
        this.connection = connection;
    }

    void limitHeaderTable(long bytes) throws Http2Exception {
        encoder.maxHeaderTableSize(Math.min(bytes, Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE));
    }

    void settings(Http2Settings settings) {
        ByteBuffer payload =
                ByteBuffer.allocate(settings.size() * Http2CodecUtil.SETTING_ENTRY_LENGTH);
        settings.forEach((key, value) -> payload.putChar(key).putInt(value.intValue()));
        frame(Http2FrameTypes.SETTINGS, 0, 0, Bytes.wrap(payload.array()));
    }

    void settingsAck() {
        frame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0, Bytes.EMPTY);
    }

    void pingAck(long data) {
        frame(Http2FrameTypes.PING, Http2Flags.ACK, 0, Bytes.ofLong(data));
    }

    void windowUpdate(int stream, int bytes) {
        frame(Http2FrameTypes.WINDOW_UPDATE, 0, stream, ofInt(bytes));
    }

    void reset(int stream, Http2Error error) {
        frame(Http2FrameTypes.RST_STREAM, 0, stream, ofInt(error.code()));
    }

    void goAway(int lastStream, Http2Error error, String why) {
        frame(
                Http2FrameTypes.GO_AWAY,
                0,
                0,
                ofInt(lastStream).concat(ofInt(error.code())).concat(Bytes.utf8(why)));
    }

    void data(int stream, Bytes part, boolean isLast) {
        frame(Http2FrameTypes.DATA, isLast ? Http2Flags.END_STREAM : 0, stream, part);
    }

    void headers(int stream, int status, List<Header> fields, boolean isLast) {
        Bytes rest = encode(stream, status, fields);
        for (boolean isFirst = true; isFirst || !rest.isEmpty(); isFirst = false) {
            int length = Math.min(rest.length(), MAX_FRAME_BYTES);
            int flags =
                    (isFirst && isLast ? Http2Flags.END_STREAM : 0)
                            | (length == rest.length() ? Http2Flags.END_HEADERS : 0);
            frame(
                    isFirst ? Http2FrameTypes.HEADERS : Http2FrameTypes.CONTINUATION,
                    flags,
                    stream,
                    rest.slice(0, length));
            rest = rest.slice(length, rest.length());
        }
    }

    private Bytes encode(int stream, int status, List<Header> fields) {
        Http2Headers headers = new DefaultHttp2Headers(false, 2);
        if (status != NO_STATUS) headers.status(HttpResponseStatus.valueOf(status).codeAsText());
        for (Header field : fields) headers.add(field.name(), field.value());
        try {
            encoder.encodeHeaders(stream, headers, block.clear());
        } catch (Http2Exception e) {
            throw new IllegalStateException("headers without a limit can always be encoded", e);
        }
        return Bytes.wrap(ByteBufUtil.getBytes(block));
    }

    private void frame(byte type, int flags, int stream, Bytes payload) {
        byte[] frame = new byte[Http2CodecUtil.FRAME_HEADER_LENGTH + payload.length()];
        ByteBuffer.wrap(frame)
                .putInt(payload.length() << 8 | type)
                .put((byte) flags)
                .putInt(stream);
        payload.copyTo(frame, Http2CodecUtil.FRAME_HEADER_LENGTH);
        connection.write(Bytes.wrap(frame));
    }

    private static Bytes ofInt(long value) {
        return Bytes.ofLong(value).slice(Integer.BYTES, Long.BYTES);
    }

    void close() {
        block.release();
    }
}
