package io.capstan.server.port.network;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.wire.ConnectionFrames;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.NodeIdentity;
import io.capstan.server.port.network.InboundConnections.State;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// One connection that a peer or a client opened to this node. All its frames come from one sender,
/// and a client's answers go back over it.
///
/// A malformed frame ends the connection, because the start of the next frame cannot be trusted
/// either. A refused sender gets the reason in a last frame, and has [#LINGER_MILLIS] to read it.
/// The connection is not read while the inbox is full, while its own answers wait to be taken, or
/// while admission holds its client back.
///
/// Used on its own event loop, except where stated otherwise.
final class InboundConnection extends ByteToMessageDecoder
        implements NettyNetwork.PausableConnection {
    /// How long a refused connection stays open so that the other side can read the reason.
    static final long LINGER_MILLIS = 1_000;

    /// The number of frames of one connection that the host may refuse; one more ends it.
    static final int MAX_REFUSED_FRAMES = 100;

    /// The sender is notified of refused frames at most this often.
    private static final long NOTICE_INTERVAL_NANOS = 1_000_000_000L;

    /// A client is held back at most this long, so that its incomplete frame is not taken for slow.
    private static final long MAX_HELD_BACK_NANOS = 10_000_000_000L;

    private final NettyNetwork network;
    private final InboundConnections connections;
    private final SocketChannel channel;
    private final PortSecurity.FrameGuard guard;
    private final AtomicInteger unsentAnswers = new AtomicInteger();
    private volatile NodeId sender = NodeId.NONE;
    private boolean isFirstFrame = true;
    private boolean inboxFull;
    private boolean isHeldBack;
    private long heldBackSinceNanos;
    private final long connectedNanos = System.nanoTime();
    private long lastNoticeNanos = connectedNanos - NOTICE_INTERVAL_NANOS;
    private int refusedFrames;
    private long sentBytes;
    private long sentBytesAtCheck;

    // Written by the event loop, or by a refusal from any thread; read by any thread:
    private volatile State state = State.UNIDENTIFIED;
    private volatile long lastFrameNanos = connectedNanos;
    private volatile long partialFrameBytes;
    private volatile long partialSinceNanos;
    private volatile long lastProgressNanos = connectedNanos;
    private volatile boolean isSuperseded;

    InboundConnection(
            NettyNetwork network,
            InboundConnections connections,
            SocketChannel channel,
            PortSecurity.FrameGuard guard) {
        this.guard = guard;
        this.network = network;
        this.connections = connections;
        this.channel = channel;
    }

    State state() {
        return state;
    }

    NodeId sender() {
        return sender;
    }

    boolean isPeer(NodeId node) {
        return state == State.PEER && sender.equals(node);
    }

    /// When its last complete frame arrived, or else when it connected.
    long lastFrameNanos() {
        return lastFrameNanos;
    }

    long partialFrameBytes() {
        return partialFrameBytes;
    }

    /// When the first byte of its incomplete frame arrived.
    long partialSinceNanos() {
        return partialSinceNanos;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (state == State.CLOSING) {
            in.skipBytes(in.readableBytes());
            return;
        }
        int length = FrameDecoder.frameLength(in);
        if (length == 0 || in.readableBytes() < length) return;
        Bytes frame = FrameDecoder.copyOf(in.readSlice(length));
        lastFrameNanos = System.nanoTime();
        if (isFirstFrame && confirmsIdentity(frame)) return;
        if (!guard.admits(frame)) return;
        NodeId from = FrameCodec.sender(frame);
        if (state == State.UNIDENTIFIED) identify(from, frame);
        if (state == State.CLOSING) return;
        if (!sender.equals(from))
            throw new MalformedDataException(
                    "received a frame of " + from + " on the connection of " + sender);
        if (isSuperseded) {
            isSuperseded = false;
            network.senderIdentified(from, this);
        }
        network.received(this, from, frame);
    }

    /// Answers a client that asks, before its login, whether this is the node that it was sent to.
    /// The answer contains nothing that the question did not.
    private boolean confirmsIdentity(Bytes frame) {
        isFirstFrame = false;
        NodeIdentity expected = ConnectionFrames.identityQuestionIn(frame).orElse(null);
        if (expected == null) return false;
        network.requireIdentity(expected);
        Bytes answer = ConnectionFrames.identityConfirmation(expected);
        var _ = channel.writeAndFlush(FrameDecoder.toBuffer(answer));
        return true;
    }

    /// The client's answers take another connection, until this one brings a frame. From any
    /// thread.
    void superseded() {
        isSuperseded = true;
    }

    private void identify(NodeId from, Bytes firstFrame) {
        if (from.isNone()) throw new MalformedDataException("a frame without a sender");
        sender = from;
        changeState(network.isPeer(from) ? State.PEER : State.EXTERNAL);
        connections.identified(this);
        if (state == State.CLOSING) return;
        network.senderIdentified(from, this);
        if (!from.isClient()) network.peerConnected(from, FrameCodec.priority(firstFrame), this);
    }

    /// Unlike the superclass, does not read on when the input held no complete frame: a paused
    /// connection must not be read.
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        countPartialBytes(state == State.CLOSING ? 0 : actualReadableBytes());
        discardSomeReadBytes();
        context.fireChannelReadComplete();
    }

    private void countPartialBytes(int waiting) {
        long more = waiting - partialFrameBytes;
        if (more == 0) return;
        boolean sameFrame = partialFrameBytes > 0 && more > 0;
        if (!sameFrame) partialSinceNanos = System.nanoTime();
        partialFrameBytes = waiting;
        connections.addPartialBytes(more);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) throws Exception {
        connections.opened(this, channel.eventLoop());
        super.channelActive(context);
    }

    /// Changes the state; false if the connection was refused already, which is final. From any
    /// thread.
    private synchronized boolean changeState(State next) {
        if (state == State.CLOSING) return false;
        state = next;
        return true;
    }

    /// Checks the timeouts on the event loop. From any thread.
    void requestTimeoutCheck() {
        onLoop(() -> checkTimeouts(System.nanoTime()));
    }

    private void checkTimeouts(long now) {
        ConnectionLimits bounds = connections.bounds();
        if (state == State.UNIDENTIFIED
                && now - connectedNanos > bounds.firstFrameTimeout().toNanos())
            refuse(
                    RefusalReason.SILENT,
                    "no complete frame within "
                            + bounds.firstFrameTimeout().toMillis()
                            + " ms of connecting; connect only when there is something to send");
        boolean begun = partialFrameBytes > 0 && state == State.EXTERNAL;
        if (begun && now - partialSinceNanos > bounds.frameTimeout().toNanos())
            refuse(
                    RefusalReason.SLOW,
                    "a frame was incomplete after "
                            + bounds.frameTimeout().toMillis()
                            + " ms; send it in one piece");
        if (isHeldBack && now - heldBackSinceNanos > MAX_HELD_BACK_NANOS) setHeldBack(false);
        updateAnswerProgress(now);
        if (unreadAnswerNanos(now) > bounds.unreadAnswerTimeout().toNanos()) closeUnread();
    }

    private void updateAnswerProgress(long now) {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        long moved = sentBytes + (buffer == null ? 0 : buffer.currentProgress());
        if (unsentAnswers.get() == 0 || moved != sentBytesAtCheck) lastProgressNanos = now;
        sentBytesAtCheck = moved;
    }

    /// For how long no byte of the waiting answers was taken, as of the last check. From any
    /// thread.
    long unreadAnswerNanos(long now) {
        return unsentAnswers.get() == 0 ? 0 : now - lastProgressNanos;
    }

    /// From any thread.
    void closeUnread() {
        reportRefusal(
                RefusalReason.DEAF,
                unsentAnswers.get() + " answers wait, and the client does not read them");
        closeNow();
    }

    private void onLoop(Runnable action) {
        if (channel.eventLoop().inEventLoop()) action.run();
        else channel.eventLoop().execute(action);
    }

    /// Sends an answer; false if it was dropped. From any thread.
    boolean sendAnswer(Bytes frame) {
        if (!channel.isWritable()) return false;
        int bytes = frame.length();
        if (!connections.reserveAnswerBytes(bytes)) {
            connections.closeSlowestReader();
            return false;
        }
        unsentAnswers.incrementAndGet();
        channel.writeAndFlush(FrameDecoder.toBuffer(frame))
                .addListener(_ -> {
                    sentBytes += bytes;
                    unsentAnswers.decrementAndGet();
                    connections.releaseAnswerBytes(bytes);
                });
        return true;
    }

    /// The host refused a frame of this sender. From any thread.
    void reportRefusedFrame(String why) {
        channel.eventLoop().execute(() -> notifyRefusedFrame(why));
    }

    private void notifyRefusedFrame(String why) {
        if (state == State.CLOSING) return;
        if (++refusedFrames > MAX_REFUSED_FRAMES && state == State.EXTERNAL) {
            refuse(
                    RefusalReason.MALFORMED,
                    MAX_REFUSED_FRAMES + " frames were refused, the last: " + why);
            return;
        }
        long now = System.nanoTime();
        if (now - lastNoticeNanos < NOTICE_INTERVAL_NANOS || !channel.isWritable()) return;
        lastNoticeNanos = now;
        var _ =
                channel.writeAndFlush(
                        FrameDecoder.toBuffer(
                                FrameDecoder.refusalNotice(RefusalReason.MALFORMED.code(), why)));
    }

    /// Sends the reason, then closes the connection after the other side had time to read it. From
    /// any thread.
    void refuse(RefusalReason why, String words) {
        if (!changeState(State.CLOSING)) return;
        reportRefusal(why, words);
        onLoop(() -> closeAfterNotice(why, words));
    }

    private void closeAfterNotice(RefusalReason why, String words) {
        countPartialBytes(0);
        channel.config().setAutoRead(true);
        channel.writeAndFlush(FrameDecoder.toBuffer(FrameDecoder.refusalNotice(why.code(), words)))
                .addListener(_ -> {
                    var _ = channel.shutdownOutput();
                });
        var _ = channel.eventLoop().schedule(this::closeNow, LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void reportRefusal(RefusalReason why, String words) {
        network.reportRefusal(channel.remoteAddress(), why, words);
    }

    void closeNow() {
        var _ = channel.close();
    }

    @Override
    public void pauseReading() {
        inboxFull = true;
        updateReading();
    }

    @Override
    public void resumeReading() {
        channel.eventLoop()
                .execute(() -> {
                    inboxFull = false;
                    updateReading();
                });
    }

    /// Whether too many of the client's requests wait for admission. From any thread.
    void setHeldBack(boolean held) {
        onLoop(() -> {
            isHeldBack = held;
            heldBackSinceNanos = System.nanoTime();
            updateReading();
        });
    }

    private void updateReading() {
        boolean held = inboxFull || isHeldBack || !channel.isWritable();
        channel.config().setAutoRead(state == State.CLOSING || !held);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        updateReading();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        changeState(State.CLOSING);
        super.channelInactive(context);
        connections.closed(this);
        partialFrameBytes = 0;
        network.closed(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Throwable inner = cause.getCause();
        Throwable bare = cause instanceof DecoderException && inner != null ? inner : cause;
        String message = String.valueOf(bare.getMessage());
        switch (bare) {
            case IOException _ -> closeNow();
            case ConnectionRefused refused -> refuse(refused.reason(), message);
            case FrameDecoder.UnsupportedVersion _ -> refuse(RefusalReason.VERSION, message);
            case FrameDecoder.FrameTooLarge _ -> refuse(RefusalReason.OVERSIZE, message);
            default -> refuse(RefusalReason.MALFORMED, message);
        }
    }
}
