package io.capstan.server.listener;

import io.capstan.client.Requester;
import io.capstan.core.Bytes;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.TcpTimeouts;
import io.capstan.server.port.network.Keepalive;
import io.capstan.server.port.network.RefusalReason;
import io.capstan.server.security.NodeTls;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.ConnectionEnded.Reason;
import io.capstan.serving.session.GatewaySession;
import io.capstan.serving.session.LoginStep;
import io.capstan.serving.session.PooledWork;
import io.capstan.serving.session.Priority;
import io.capstan.serving.session.SharedMessage;
import io.capstan.serving.session.User;
import io.netty.channel.socket.SocketChannel;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// A client's connection, as its session and the rest of the node see it.
public final class SocketConnection implements ClientConnection, SessionSocket {
    static final ThreadLocal<@Nullable SessionSocket> CURRENT = new ThreadLocal<>();

    /// A client that lags by more when another answer comes is disconnected.
    private static final int MAX_OUTPUT_BYTES = 64 << 20;

    private final SocketChannel channel;
    private final OpenConnections shared;
    private final InetSocketAddress peer;
    private final SocketChannelHandler handler;
    private final SessionDriver driver;
    private final AtomicInteger reservedBytes = new AtomicInteger();
    private volatile TraceContext trace = TraceContext.NONE;
    private volatile Requester requester = Requester.FOREGROUND;
    private volatile boolean cancelled;
    private volatile boolean hasClientLeft;
    private volatile boolean isWithinMessage;

    // Only for the loop:
    private boolean batches;
    private boolean hasDroppedOutput;
    private final OutputCredit outputCredit;

    SocketConnection(SocketChannel channel, OpenConnections shared) {
        this.channel = channel;
        this.shared = shared;
        outputCredit = new OutputCredit(shared.memory());
        peer = channel.remoteAddress();
        handler = new SocketChannelHandler(channel, this, shared);
        driver = new SessionDriver(channel.eventLoop(), this);
    }

    void start(GatewaySession session) {
        driver.start(session);
        channel.pipeline().addLast(handler);
    }

    @Override
    public boolean offersTls() {
        return shared.security().isPresent();
    }

    @Override
    public void startTls() {
        shared.security().orElseThrow().tls().upgrade(shared.protocol().portName(), channel);
    }

    /// An insecure node believes the client.
    @Override
    public LoginStep authenticate(String claimedName) {
        if (shared.security().isEmpty()) return new LoginStep.Accepted(new User(claimedName));
        return new SaslLogin(shared.protocol(), shared.security().get().logins(), claimedName)
                .start(peer, NodeTls.session(channel));
    }

    @Override
    public Bytes read() {
        return handler.input().take();
    }

    @Override
    public Bytes awaitRead(long timeoutMillis) {
        return handler.input().await(timeoutMillis);
    }

    @Override
    public void write(Bytes messages) {
        if (batches
                && !refuseUnless(
                        mayQueue()
                                && outputCredit.tryAdd(
                                        messages.length(), handler.output().heldBytes()))) return;
        handler.output().write(messages);
        if (isWithinMessage) {
            isWithinMessage = false;
            handler.output().setWithinMessage(false);
        }
    }

    @Override
    public void writePart(Bytes part) {
        isWithinMessage = true;
        handler.output().setWithinMessage(true);
        handler.output().write(part);
    }

    /// For a session that has many requests in flight, and writes only on the loop. Its answers
    /// leave together. Nothing stops them, so they are charged while they wait for the client.
    public void batchWrites() {
        batches = true;
        handler.output().batchWrites();
    }

    @Override
    public void writeShared(SharedMessage message) {
        if (!batches) write(message.bytes());
        else if (refuseUnless(
                mayQueue() && outputCredit.tryAdd(message, handler.output().heldBytes())))
            handler.output().write(message.bytes());
    }

    private boolean mayQueue() {
        return !hasDroppedOutput
                && channel.isActive()
                && handler.output().queuedBytes() <= MAX_OUTPUT_BYTES;
    }

    /// No answer follows one that was dropped, also while TLS is still closing the socket.
    private boolean refuseUnless(boolean isCharged) {
        if (isCharged || hasDroppedOutput) return isCharged;
        hasDroppedOutput = true;
        if (channel.isActive()) refuse(RefusalReason.DEAF, "too many answers wait for the client");
        return false;
    }

    void outputLeft() {
        outputCredit.shrinkTo(handler.output().heldBytes());
    }

    /// On a secure node, starts TLS if the client's first bytes do, and offers these protocols.
    public void acceptTls(List<String> protocols) {
        shared.security()
                .ifPresent(secure ->
                        secure.tls().accept(shared.protocol().portName(), channel, protocols));
    }

    /// Empty if the connection is not encrypted.
    public Optional<SSLSession> tlsSession() {
        return NodeTls.session(channel);
    }

    public boolean hasInput() {
        return !handler.input().isEmpty();
    }

    @Override
    public InetSocketAddress localAddress() {
        return channel.localAddress();
    }

    @Override
    public boolean isWritable() {
        return handler.isWritable();
    }

    @Override
    public boolean reserve(int bytes) {
        if (!driver.isRunning() || !shared.tryTakeCredit(bytes)) return false;
        reservedBytes.addAndGet(bytes);
        return true;
    }

    @Override
    public void release(int bytes) {
        // An answer that comes after the session has ended finds its credit returned.
        int held = reservedBytes.getAndUpdate(before -> Math.max(0, before - bytes));
        shared.releaseCredit(Math.min(held, bytes));
    }

    @Override
    public void setDeadline(long timeoutMillis) {
        handler.setDeadline(TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
    }

    @Override
    public boolean isOverdue() {
        return handler.isOverdue();
    }

    @Override
    public void wake() {
        driver.wake();
    }

    @Override
    public boolean isPoolFull() {
        return shared.pool().isFull();
    }

    @Override
    public PooledWork runInPool(Priority priority, Consumer<PooledWork> work) {
        if (priority != Priority.ORDINARY) shared.timerOf(channel.eventLoop()).start();
        return shared.pool().submit(priority, place -> runOnBehalf(work, place), this::wake);
    }

    private void runOnBehalf(Consumer<PooledWork> work, PooledWork place) {
        CURRENT.set(this);
        try {
            work.accept(place);
        } finally {
            CURRENT.set(null);
            handler.input().endStreaming();
        }
    }

    @Override
    public boolean isCancelled() {
        return cancelled || hasClientLeft;
    }

    @Override
    public void clearCancellation() {
        if (cancelled) cancelled = false;
    }

    @Override
    public @Nullable Reason endReason() {
        return handler.input().endReason();
    }

    @Override
    public void setTrace(TraceContext trace) {
        this.trace = trace;
    }

    @Override
    public void reportDefect(Throwable defect) {
        ClientProtocol protocol = shared.protocol();
        System.getLogger("capstan." + protocol.portName())
                .log(
                        System.Logger.Level.ERROR,
                        "internal error in the " + protocol.displayName() + " session of " + peer,
                        defect);
    }

    @Override
    public void close() {
        if (!driver.stop()) return;
        release(reservedBytes.get());
        handler.closeGently();
    }

    @Override
    public TraceContext trace() {
        return trace;
    }

    @Override
    public Requester requester() {
        return requester;
    }

    /// Admission counts the session's requests as this user's from now on.
    public void chargeTo(String user) {
        requester = new Requester(user, false);
    }

    public InetSocketAddress peer() {
        return peer;
    }

    @Override
    public void setTcpTimeouts(TcpTimeouts timeouts) {
        Keepalive.override(channel, timeouts);
    }

    @Override
    public void setStreamTimeout(OptionalLong timeoutMillis) {
        handler.setStreamTimeout(timeoutMillis);
    }

    @Override
    public int clientPort() {
        return peer.getPort();
    }

    @Override
    public void cancel() {
        cancelled = true;
        wake();
    }

    @Override
    public void terminate() {
        endInput(Reason.TERMINATED);
    }

    /// Makes the current or next read fail. The session can still tell its client why.
    void endInput(Reason reason) {
        handler.input().end(reason);
        wake();
    }

    /// A SQL session has a moment to tell its client why. A gateway answers nothing more: a write
    /// that waits may have its timestamp from a wrong clock, and then has no effect.
    void disconnect() {
        channel.eventLoop()
                .execute(() -> {
                    if (batches) abort();
                    else endInput(Reason.SHUTDOWN);
                });
        var _ =
                channel.eventLoop()
                        .schedule(
                                this::abort, OpenConnections.GRACE.toNanos(), TimeUnit.NANOSECONDS);
    }

    void inputArrived() {
        driver.advanceAfterRead();
    }

    void clientLeft() {
        outputLeft();
        hasClientLeft = true;
        wake();
    }

    /// Closes the socket at once, and counts that.
    public void refuse(RefusalReason why, String words) {
        shared.report(this, why, words);
        abort();
    }

    /// Closes the socket at once, which also cancels the running request. For any thread.
    void abort() {
        var _ = channel.close();
    }
}
