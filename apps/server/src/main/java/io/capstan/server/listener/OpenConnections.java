package io.capstan.server.listener;

import io.capstan.kernel.memory.NodeMemory;
import io.capstan.server.port.network.RefusalListener;
import io.capstan.server.port.network.RefusalReason;
import io.capstan.server.security.NodeSecurity;
import io.capstan.serving.session.ConnectionEnded;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The open connections of a listener, and the limits that they share.
public final class OpenConnections {
    /// Sockets allowed beyond `maxSessions`, so that cancel requests and refusals get through to a
    /// full node. One more closes the oldest socket that has no session.
    public static final int SPARE_SOCKETS = 128;

    /// When the node stops, running statements have this long to finish, and as long to roll back.
    static final Duration GRACE = Duration.ofSeconds(1);

    private static final long POLL_NANOS = 5_000_000;

    private final ListenerSettings settings;
    private final ClientProtocol protocol;
    private final RefusalListener refusals;
    private final Optional<NodeSecurity> security;
    private final WorkerPool pool;
    private final Map<EventLoop, ConnectionTimer> timers = new ConcurrentHashMap<>();
    private final Semaphore creditBytes;
    private volatile Optional<String> pause = Optional.empty();

    /// A connection stays until its socket is closed and its session has ended.
    private final Set<SocketConnection> all = ConcurrentHashMap.newKeySet();

    // Guarded by this:
    private final SequencedSet<SocketConnection> withoutSession = new LinkedHashSet<>();
    private final Set<SocketConnection> withSession = new LinkedHashSet<>();

    OpenConnections(
            ListenerSettings settings,
            ClientProtocol protocol,
            RefusalListener refusals,
            Optional<NodeSecurity> security) {
        this.security = security;
        this.settings = settings;
        this.protocol = protocol;
        this.refusals = refusals;
        creditBytes = new Semaphore(protocol.creditBytes());
        pool = new WorkerPool("capstan-" + protocol.portName(), settings.maxThreads());
    }

    int count() {
        return all.size();
    }

    ClientProtocol protocol() {
        return protocol;
    }

    Optional<NodeSecurity> security() {
        return security;
    }

    WorkerPool pool() {
        return pool;
    }

    ConnectionTimer timerOf(EventLoop loop) {
        return timers.computeIfAbsent(
                loop, _ -> new ConnectionTimer(loop, settings.writeTimeout(), pool));
    }

    NodeMemory memory() {
        return settings.memory();
    }

    /// A port has a limit of its own, since clients that have not logged in can hold credit.
    boolean tryTakeCredit(int bytes) {
        if (bytes == 0) return true;
        if (!creditBytes.tryAcquire(bytes)) return false;
        if (memory().tryTake(bytes) || memory().tryTakeFromReserve(bytes, 0)) return true;
        creditBytes.release(bytes);
        return false;
    }

    void releaseCredit(int bytes) {
        creditBytes.release(bytes);
        memory().add(-bytes);
    }

    /// Starts to serve a new connection, on the loop.
    void add(SocketChannel channel) {
        var socket = new SocketConnection(channel, this);
        SocketConnection oldest = addAndMakeRoom(socket);
        if (oldest != null)
            oldest.refuse(RefusalReason.CROWDED, "too many connections have not started a session");
        socket.start(protocol.open(socket, this));
    }

    private synchronized @Nullable SocketConnection addAndMakeRoom(SocketConnection socket) {
        boolean isFull =
                withSession.size() + withoutSession.size() >= maxSessions() + SPARE_SOCKETS;
        SocketConnection oldest = isFull ? withoutSession.removeFirst() : null;
        withoutSession.add(socket);
        all.add(socket);
        return oldest;
    }

    /// Counts the connection as a session until it ends. False if [#maxSessions] are open.
    public synchronized boolean admit(SocketConnection socket) {
        if (withSession.size() >= maxSessions()) return false;
        withoutSession.remove(socket);
        withSession.add(socket);
        return true;
    }

    public int maxSessions() {
        return settings.maxSessions();
    }

    synchronized boolean hasSession(SocketConnection socket) {
        return withSession.contains(socket);
    }

    synchronized void sessionEnded(SocketConnection socket) {
        if (withSession.remove(socket)) withoutSession.add(socket);
    }

    synchronized void remove(SocketConnection socket) {
        withoutSession.remove(socket);
        all.remove(socket);
    }

    /// Counts and logs a refusal.
    public void report(SocketConnection socket, RefusalReason why, String words) {
        refusals.refused(protocol.portName(), socket.peer(), why, words);
    }

    /// Why the protocol must refuse new clients now.
    public Optional<String> pause() {
        return pause;
    }

    void setPause(Optional<String> why) {
        pause = why;
        if (why.isPresent()) List.copyOf(all).forEach(SocketConnection::disconnect);
    }

    void endAllInput() {
        List.copyOf(all).forEach(socket -> socket.endInput(ConnectionEnded.Reason.SHUTDOWN));
    }

    /// Every session ends after its current statement, or else after [#GRACE].
    void closeAll() {
        awaitNone();
        List.copyOf(all).forEach(SocketConnection::abort);
        awaitNone();
        pool.close();
    }

    private void awaitNone() {
        long until = System.nanoTime() + GRACE.toNanos();
        while (count() > 0 && System.nanoTime() < until) LockSupport.parkNanos(POLL_NANOS);
    }
}
