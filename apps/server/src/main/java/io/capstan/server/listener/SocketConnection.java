package io.capstan.server.listener;

import io.capstan.core.Bytes;
import io.capstan.core.trace.TraceContext;
import io.capstan.gateway.session.ClientConnection;
import io.capstan.gateway.session.ConnectionEnded;
import io.capstan.gateway.session.ConnectionEnded.Reason;
import io.capstan.gateway.session.LoginStep;
import io.capstan.gateway.session.User;
import io.capstan.server.security.NodeSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// A client's socket, read and written by the session's thread with blocking calls.
///
/// Those calls set no timers. They publish their deadlines, and the listener's thread ends the ones
/// that are overdue. Methods beyond the two interfaces are for other threads, unless stated
/// otherwise.
public final class SocketConnection implements ClientConnection, SessionSocket {
    /// A write makes progress whenever this much has been taken.
    private static final int WRITE_BYTES = 64 << 10;

    /// How long a refused client has to read the reason.
    private static final long LINGER_MILLIS = 1_000;

    /// How often a running statement looks whether its client has left.
    private static final long PROBE_INTERVAL_NANOS = 200_000_000;

    /// The most input that those probes read ahead of the session.
    private static final int READ_AHEAD_BYTES = 16 << 10;

    private static final long NEVER = Long.MAX_VALUE;

    private final SocketChannel channel;
    private final ClientProtocol protocol;
    private final SocketAddress peer;
    private final Semaphore creditBytes;
    private final Optional<NodeSecurity> security;
    private final long originNanos = System.nanoTime();

    private long readDeadlineNanos = NEVER;
    private int reservedBytes;
    private @Nullable SSLSocket tls;
    private TraceContext trace = TraceContext.NONE;
    private ByteBuffer readAhead = ByteBuffer.allocate(0);

    private volatile long readingUntilNanos = NEVER;
    private volatile long writingSinceNanos = NEVER;
    private volatile Reason endReason = Reason.CLOSED;
    private volatile boolean cancelled;
    private volatile long lastReadNanos;
    private volatile boolean probeDue;

    SocketConnection(
            SocketChannel channel,
            ClientProtocol protocol,
            Semaphore creditBytes,
            Optional<NodeSecurity> security)
            throws IOException {
        this.security = security;
        this.channel = channel;
        this.protocol = protocol;
        this.creditBytes = creditBytes;
        peer = channel.getRemoteAddress();
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    }

    @Override
    public boolean offersTls() {
        return security.isPresent();
    }

    @Override
    public void startTls() {
        readingUntilNanos = readDeadlineNanos;
        try {
            tls = security.orElseThrow().tls().accept(protocol.portName(), channel.socket());
        } catch (IOException _) {
            throw new ConnectionEnded(Reason.CLOSED);
        } finally {
            readingUntilNanos = NEVER;
        }
    }

    /// An insecure node believes the client.
    @Override
    public LoginStep authenticate(String claimedName) {
        if (security.isEmpty()) return new LoginStep.Accepted(new User(claimedName));
        return new SaslLogin(protocol, security.get().logins(), claimedName)
                .start(peer, Optional.ofNullable(tls).map(SSLSocket::getSession));
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        if (readAhead.hasRemaining()) {
            int count = Math.min(length, readAhead.remaining());
            readAhead.get(into, offset, count);
            return count;
        }
        readingUntilNanos = readDeadlineNanos;
        lastReadNanos = NEVER;
        try {
            int count =
                    tls == null
                            ? channel.read(ByteBuffer.wrap(into, offset, length))
                            : tls.getInputStream().read(into, offset, length);
            if (count < 0) throw new ConnectionEnded(endReason);
            return count;
        } catch (IOException _) {
            throw new ConnectionEnded(endReason);
        } finally {
            lastReadNanos = ageNanos();
            probeDue = false;
            readingUntilNanos = NEVER;
        }
    }

    @Override
    public void write(Bytes bytes) {
        ByteBuffer rest = bytes.asBuffer();
        try {
            while (rest.position() < bytes.length()) {
                writingSinceNanos = ageNanos();
                writePiece(rest.limit(Math.min(bytes.length(), rest.position() + WRITE_BYTES)));
            }
        } catch (IOException _) {
            throw new ConnectionEnded(Reason.CLOSED);
        } finally {
            writingSinceNanos = NEVER;
        }
    }

    private void writePiece(ByteBuffer piece) throws IOException {
        if (tls == null) {
            channel.write(piece);
            return;
        }
        byte[] copy = new byte[piece.remaining()];
        piece.get(copy);
        tls.getOutputStream().write(copy);
    }

    @Override
    public boolean reserve(int bytes) {
        if (!creditBytes.tryAcquire(bytes)) return false;
        reservedBytes += bytes;
        return true;
    }

    @Override
    public void release(int bytes) {
        reservedBytes -= bytes;
        creditBytes.release(bytes);
    }

    @Override
    public void setReadDeadline(long timeoutMillis) {
        readDeadlineNanos =
                timeoutMillis == NO_DEADLINE
                        ? NEVER
                        : ageNanos() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    @Override
    public boolean isCancelled() {
        if (probeDue) probe();
        return cancelled || !channel.isOpen();
    }

    /// Closes the connection if the client has left. Only a read shows that, after all that the
    /// client has sent. If that is more than can be kept, as in a `COPY` that waits for a lock, a
    /// write shows it instead: the client's machine answers it with a reset.
    private void probe() {
        probeDue = false;
        lastReadNanos = ageNanos();
        try {
            if (readAhead.remaining() == READ_AHEAD_BYTES) write(protocol.harmlessMessage());
            // A node that stops has ended the input itself, and lets statements finish.
            else if (!readAhead() && endReason == Reason.CLOSED) close();
        } catch (IOException | ConnectionEnded _) {
            if (endReason == Reason.CLOSED) close();
        }
    }

    /// Takes what has arrived. Returns false at the end of the input.
    private boolean readAhead() throws IOException {
        ByteBuffer kept = ByteBuffer.allocate(READ_AHEAD_BYTES).put(readAhead);
        Socket socket = tls == null ? channel.socket() : tls;
        socket.setSoTimeout(1);
        try {
            while (kept.hasRemaining()) {
                int count =
                        socket.getInputStream()
                                .read(kept.array(), kept.position(), kept.remaining());
                if (count < 0) return false;
                kept.position(kept.position() + count);
            }
            return true;
        } catch (SocketTimeoutException _) {
            return true;
        } finally {
            readAhead = kept.flip();
            socket.setSoTimeout(0);
        }
    }

    @Override
    public void clearCancellation() {
        cancelled = false;
    }

    @Override
    public void setTrace(TraceContext trace) {
        this.trace = trace;
    }

    @Override
    public void reportDefect(Throwable defect) {
        System.getLogger("capstan." + protocol.portName())
                .log(
                        System.Logger.Level.ERROR,
                        "internal error in the " + protocol.displayName() + " session of " + peer,
                        defect);
    }

    @Override
    public TraceContext trace() {
        return trace;
    }

    @Override
    public int clientPort() {
        return ((InetSocketAddress) peer).getPort();
    }

    @Override
    public void terminate() {
        endInput(Reason.TERMINATED);
    }

    boolean isTerminated() {
        return endReason == Reason.TERMINATED;
    }

    /// The session's thread does the probe, because it alone may read. Short statements pay
    /// nothing.
    void requestProbeIfBusy() {
        if (ageNanos() - PROBE_INTERVAL_NANOS > lastReadNanos) probeDue = true;
    }

    /// Discards input until the client closes. Closing a socket with unread input resets it, and
    /// the client could lose the last message. Only for the session's thread.
    public void linger() {
        setReadDeadline(LINGER_MILLIS);
        byte[] discarded = new byte[4096];
        try {
            channel.shutdownOutput();
            while (ageNanos() < readDeadlineNanos) read(discarded, 0, discarded.length);
        } catch (IOException | ConnectionEnded _) {
            // The client has closed, or its time is up.
        }
    }

    /// Only for the session's thread.
    void releaseAll() {
        release(reservedBytes);
    }

    public SocketAddress peer() {
        return peer;
    }

    long ageNanos() {
        return System.nanoTime() - originNanos;
    }

    public void cancel() {
        cancelled = true;
    }

    boolean isReadOverdue() {
        return ageNanos() > readingUntilNanos;
    }

    boolean isWriteStalled(Duration timeout) {
        return ageNanos() - timeout.toNanos() > writingSinceNanos;
    }

    /// Makes the current or next read fail. The session can still tell its client why.
    void endInput(Reason reason) {
        endReason = reason;
        try {
            channel.shutdownInput();
        } catch (IOException _) {
            close();
        }
    }

    /// Also cancels the running statement.
    void close() {
        try {
            channel.close();
        } catch (IOException _) {
            // The descriptor is released all the same.
        }
    }
}
