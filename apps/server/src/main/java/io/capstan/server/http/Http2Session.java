package io.capstan.server.http;

import io.capstan.core.Bytes;
import io.capstan.server.port.network.RefusalReason;
import io.capstan.serving.http.Header;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.ConnectionEnded;
import io.capstan.serving.session.GatewaySession;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// A connection in HTTP/2 (RFC 9113), after the client's preface: its streams, windows and limits.
///
/// It reads only while the client takes its answers. So frames that ask for an answer, such as
/// pings, cannot fill the memory.
final class Http2Session extends Http2FrameAdapter implements GatewaySession {
    /// One more is refused with `REFUSED_STREAM`, which tells the client that it may retry.
    static final int MAX_STREAMS = 32_768;

    static final int STREAM_WINDOW_BYTES = 1 << 20;
    private static final int CONNECTION_WINDOW_BYTES = 16 << 20;

    /// Each stream beyond so many needs credit for itself and its headers.
    private static final int FREE_STREAMS = 8;

    private static final int STREAM_BYTES = 2 << 10;

    /// With more bytes of answers waiting for the connection's window, new calls wait too.
    private static final int MAX_HELD_BYTES = 32 << 20;

    /// The work of a stream goes on after its reset, so resets would get around [#MAX_STREAMS]. A
    /// client may reset all its streams at once, and then so many each second.
    private static final int RESETS_PER_SECOND = 2_048;

    private static final long CHECK_MILLIS = 1_000;

    /// An older call probably waits for a lock or for its client, and not for the node.
    private static final long MAX_UNANSWERED_NANOS = 1_000_000_000;

    long sendWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    long heldBytes;

    private final HttpContext context;
    private final ClientConnection connection;
    private final Http2Output output;
    private final DefaultHttp2FrameReader reader =
            new DefaultHttp2FrameReader(
                    new DefaultHttp2HeadersDecoder(true, true, HttpSession.MAX_HEADER_BYTES));

    /// The reader takes its allocator from it.
    private final ChannelHandlerContext readerContext =
            new EmbeddedChannel(new ChannelInboundHandlerAdapter()).pipeline().firstContext();

    private final Map<Integer, Http2Exchange> streams = new HashMap<>();

    /// Streams that wait for a window or for the socket, in the order of their turns.
    private final SequencedSet<Http2Exchange> blocked = new LinkedHashSet<>();

    private final SequencedSet<Http2Exchange> delayed = new LinkedHashSet<>();

    /// When the calls began whose answers have not.
    private final SequencedMap<Http2Exchange, Long> unanswered = new LinkedHashMap<>();

    private Bytes unparsed;
    private long initialSendWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;

    private int lastStream;
    private int unacknowledgedBytes;
    private int resets;
    private boolean hasSettings;
    private boolean isWatching;
    private boolean isGoingAway;
    private boolean isClosed;

    Http2Session(HttpContext context, Bytes first) {
        this.context = context;
        connection = context.connection();
        unparsed = first;
        output = new Http2Output(connection);
        output.settings(
                new Http2Settings()
                        .maxConcurrentStreams(MAX_STREAMS)
                        .initialWindowSize(STREAM_WINDOW_BYTES)
                        .maxHeaderListSize(HttpSession.MAX_HEADER_BYTES));
        output.windowUpdate(0, CONNECTION_WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
    }

    Http2Output output() {
        return output;
    }

    @Override
    public void advance() {
        if ((connection.isWritable() && !isPaused()) || connection.endReason() != null)
            readFrames();
        if (isClosed) return;
        serveBlocked();
        while (!delayed.isEmpty() && !isCongested()) serve(delayed.removeFirst());
        if (connection.isOverdue()) checkTime();
        if (connection.isCancelled() || (isGoingAway && streams.isEmpty())) close();
    }

    /// Answers that wait need the client's window updates, so then it reads on.
    private boolean isPaused() {
        while (!unanswered.isEmpty()
                && System.nanoTime() - unanswered.firstEntry().getValue() > MAX_UNANSWERED_NANOS)
            unanswered.pollFirstEntry();
        return heldBytes == 0 && context.backpressure().pauses(connection, unanswered.size());
    }

    private boolean isCongested() {
        return heldBytes > MAX_HELD_BYTES && sendWindow <= 0;
    }

    private void serve(Http2Exchange stream) {
        unanswered.put(stream, System.nanoTime());
        stream.serve();
    }

    private void readFrames() {
        try {
            if (!hasSettings) parse(Bytes.EMPTY);
            Bytes input = connection.read();
            if (!input.isEmpty()) parse(input);
        } catch (ConnectionEnded _) {
            if (!isGoingAway) output.goAway(lastStream, Http2Error.NO_ERROR, "");
            isGoingAway = true;
        } catch (Http2Exception e) {
            fail(
                    e.error(),
                    RefusalReason.MALFORMED,
                    "the client has broken a rule of HTTP/2: " + e.error());
        }
    }

    private void parse(Bytes input) throws Http2Exception {
        Bytes all = unparsed.isEmpty() ? input : unparsed.concat(input);
        ByteBuf frames = Unpooled.wrappedBuffer(all.asBuffer());
        for (int before = -1; frames.readableBytes() != before; ) {
            before = frames.readableBytes();
            try {
                reader.readFrame(readerContext, frames, this);
                break;
            } catch (Http2Exception.StreamException e) {
                resetStream(e.streamId(), e.error());
                if (frames.readableBytes() == before) throw e;
            }
        }
        unparsed = frames.isReadable() ? Bytes.wrap(ByteBufUtil.getBytes(frames)) : Bytes.EMPTY;
    }

    private void resetStream(int id, Http2Error error) throws Http2Exception {
        countReset();
        if (id % 2 == 1) lastStream = Math.max(lastStream, id);
        Http2Exchange stream = streams.get(id);
        if (stream == null) output.reset(id, error);
        else stream.reset(error);
    }

    private void countReset() throws Http2Exception {
        watch();
        require(++resets <= MAX_STREAMS, Http2Error.ENHANCE_YOUR_CALM);
    }

    private static void require(boolean holds, Http2Error error) throws Http2Exception {
        if (!holds) throw new Http2Exception(error);
    }

    /// Null if it has been closed.
    private @Nullable Http2Exchange stream(int id) throws Http2Exception {
        require(id <= lastStream && id % 2 == 1, Http2Error.PROTOCOL_ERROR);
        return streams.get(id);
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext unused, Http2Settings settings)
            throws Http2Exception {
        if (!hasSettings) connection.setDeadline(ClientConnection.NO_DEADLINE);
        hasSettings = true;
        if (settings.headerTableSize() != null) output.limitHeaderTable(settings.headerTableSize());
        if (settings.initialWindowSize() != null) {
            long change = settings.initialWindowSize() - initialSendWindow;
            initialSendWindow += change;
            for (Http2Exchange stream : streams.values()) stream.sendWindow += change;
        }
        output.settingsAck();
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext unused,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean isExclusive,
            int padding,
            boolean isLast)
            throws Http2Exception {
        onHeadersRead(unused, id, headers, padding, isLast);
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext unused, int id, Http2Headers headers, int padding, boolean isLast)
            throws Http2Exception {
        require(hasSettings && id % 2 == 1, Http2Error.PROTOCOL_ERROR);
        if (id > lastStream) {
            lastStream = id;
            open(id, headers, isLast);
        } else if (streams.containsKey(id)) {
            if (isLast) onDataRead(unused, id, Unpooled.EMPTY_BUFFER, 0, true);
            else resetStream(id, Http2Error.PROTOCOL_ERROR);
        }
    }

    private void open(int id, Http2Headers head, boolean isLast) throws Http2Exception {
        if (head.method() == null || head.path() == null || head.path().isEmpty()) {
            resetStream(id, Http2Error.PROTOCOL_ERROR);
            return;
        }
        List<Header> headers = new ArrayList<>();
        int bytes = STREAM_BYTES + head.path().length();
        for (Map.Entry<CharSequence, CharSequence> field : head) {
            String name = field.getKey().toString();
            if (name.startsWith(":") && !name.equals(":authority")) continue;
            headers.add(
                    new Header(name.startsWith(":") ? "host" : name, field.getValue().toString()));
            bytes += name.length() + field.getValue().length();
        }
        int charge = streams.size() < FREE_STREAMS ? 0 : bytes;
        if (streams.size() >= MAX_STREAMS || !connection.reserve(charge)) {
            resetStream(id, Http2Error.REFUSED_STREAM);
            return;
        }
        var stream =
                new Http2Exchange(
                        context,
                        this,
                        id,
                        charge,
                        head.method().toString(),
                        head.path().toString(),
                        headers);
        stream.sendWindow = initialSendWindow;
        stream.isRequestComplete = isLast;
        streams.put(id, stream);
        if (isCongested() || !delayed.isEmpty()) {
            stream.delay();
            delayed.add(stream);
        } else {
            serve(stream);
        }
    }

    @Override
    public int onDataRead(
            ChannelHandlerContext unused, int id, ByteBuf data, int padding, boolean isLast)
            throws Http2Exception {
        Http2Exchange stream = stream(id);
        unacknowledgedBytes += data.readableBytes() + padding;
        if (unacknowledgedBytes >= CONNECTION_WINDOW_BYTES / 2) {
            output.windowUpdate(0, unacknowledgedBytes);
            unacknowledgedBytes = 0;
        }
        if (stream != null) stream.receivedData(data, padding, isLast);
        return 0;
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext unused, int id, long error)
            throws Http2Exception {
        Http2Exchange stream = stream(id);
        if (stream == null) return;
        stream.close();
        countReset();
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext unused, int id, int bytes)
            throws Http2Exception {
        if (id == 0) {
            sendWindow += bytes;
            require(sendWindow <= Integer.MAX_VALUE, Http2Error.FLOW_CONTROL_ERROR);
            return;
        }
        Http2Exchange stream = stream(id);
        if (stream == null) return;
        stream.sendWindow += bytes;
        if (stream.sendWindow > Integer.MAX_VALUE) resetStream(id, Http2Error.FLOW_CONTROL_ERROR);
    }

    @Override
    public void onPingRead(ChannelHandlerContext unused, long data) {
        output.pingAck(data);
    }

    @Override
    public void onPushPromiseRead(
            ChannelHandlerContext unused, int id, int promised, Http2Headers headers, int padding)
            throws Http2Exception {
        throw new Http2Exception(Http2Error.PROTOCOL_ERROR);
    }

    void answering(Http2Exchange stream) {
        unanswered.remove(stream);
    }

    void blocked(Http2Exchange stream) {
        blocked.add(stream);
    }

    /// A stream that was served and waits again goes to the end, so that none starves.
    private void serveBlocked() {
        for (int left = blocked.size();
                left > 0 && !blocked.isEmpty() && sendWindow > 0 && connection.isWritable();
                left--) {
            Http2Exchange stream = blocked.removeFirst();
            if (!stream.sendWaiting()) {
                blocked.add(stream);
            } else if (stream.awaitsWritability) {
                stream.awaitsWritability = false;
                stream.becameWritable();
            }
        }
    }

    void closed(Http2Exchange stream) {
        streams.remove(stream.id);
        blocked.remove(stream);
        delayed.remove(stream);
        unanswered.remove(stream);
        if (stream.charge > 0) connection.release(stream.charge);
        if (isGoingAway && streams.isEmpty()) connection.wake();
    }

    void watch() {
        if (isWatching || !hasSettings) return;
        isWatching = true;
        connection.setDeadline(CHECK_MILLIS);
    }

    private void checkTime() {
        connection.setDeadline(ClientConnection.NO_DEADLINE);
        isWatching = false;
        resets = Math.max(0, resets - RESETS_PER_SECOND);
        if (resets > 0) watch();
        if (!hasSettings)
            fail(Http2Error.PROTOCOL_ERROR, RefusalReason.SILENT, "the client sent no settings");
        long now = System.nanoTime();
        for (Http2Exchange stream : List.copyOf(streams.values())) {
            if (isClosed) return;
            // After CANCEL, gRPC's clients repeat a call, and this one may have written.
            if (stream.isAnswerStalled(now))
                fail(
                        Http2Error.NO_ERROR,
                        RefusalReason.DEAF,
                        "the client does not read its answers");
            else if (stream.isOverdue(now)) stream.reset(Http2Error.CANCEL);
            else if (stream.needsWatching()) watch();
        }
    }

    private void fail(Http2Error error, RefusalReason why, String words) {
        output.goAway(lastStream, error, words);
        context.refusals().accept(why, words);
        close();
    }

    private void close() {
        if (isClosed) return;
        isClosed = true;
        List.copyOf(streams.values()).forEach(Http2Exchange::close);
        reader.close();
        output.close();
        connection.close();
    }
}
