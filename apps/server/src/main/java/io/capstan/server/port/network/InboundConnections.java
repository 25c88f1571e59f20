package io.capstan.server.port.network;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// The accepted connections of the native port, oldest first, and the limits that they share
/// ([ConnectionLimits]).
///
/// Called from any thread; each decision about a connection is carried out on that connection's own
/// loop.
final class InboundConnections {
    /// The most connections of one known node: one for each priority class, plus those that a
    /// broken network left behind. Above it, the one that has been silent longest is closed.
    static final int MAX_PER_PEER = 8;

    /// The state of an accepted connection.
    enum State {
        /// It has not sent a complete frame yet.
        UNIDENTIFIED,
        /// A client, or a node whose address is not known.
        EXTERNAL,
        /// A node whose address is known.
        PEER,
        /// Refused; it stays open briefly so that the other side can read the reason.
        CLOSING
    }

    private final ConnectionLimits bounds;
    private final LinkedHashSet<InboundConnection> all = new LinkedHashSet<>();

    /// Kept apart, because during a flood most connections are refused ones that wait to be closed.
    private final LinkedHashSet<InboundConnection> unidentified = new LinkedHashSet<>();

    private final AtomicLong answerBytes = new AtomicLong();
    private final AtomicLong partialFrameBytes = new AtomicLong();
    private boolean checkScheduled;
    private volatile int openCount;

    InboundConnections(ConnectionLimits bounds) {
        this.bounds = bounds;
    }

    ConnectionLimits bounds() {
        return bounds;
    }

    /// The number of open connections.
    int open() {
        return openCount;
    }

    long partialFrameBytes() {
        return partialFrameBytes.get();
    }

    long answerBytes() {
        return answerBytes.get();
    }

    /// A connection was opened. If there are too many silent ones now, refuses one of them.
    synchronized void opened(InboundConnection added, EventLoop loop) {
        all.add(added);
        openCount = all.size();
        unidentified.removeIf(one -> !isUnidentified(one));
        unidentified.add(added);
        if (unidentified.size() > bounds.unidentified())
            newestIdle(unidentified, InboundConnections::isUnidentified, ConnectionLimits.MIN_IDLE)
                    .orElseGet(this::oldestSilent)
                    .refuse(
                            RefusalReason.CROWDED,
                            bounds.unidentified()
                                    + " silent connections are open, which is the limit; send a"
                                    + " frame right after connecting, or retry later");
        if (!checkScheduled) scheduleTimeoutCheck(loop);
    }

    /// In a flood, a large first frame takes longer than the other connections need to fill the
    /// limit, so it is spared. The newer half may not have been read yet.
    private InboundConnection oldestSilent() {
        return unidentified.stream()
                .limit(unidentified.size() / 2)
                .filter(one -> one.partialFrameBytes() == 0)
                .findFirst()
                .orElse(unidentified.getFirst());
    }

    /// A connection has identified its sender. If there are too many of its kind now, closes one.
    synchronized void identified(InboundConnection one) {
        switch (one.state()) {
            case EXTERNAL -> {
                if (count(InboundConnections::isExternal) > bounds.external())
                    newestIdle(all, InboundConnections::isExternal, ConnectionLimits.EVICTION_IDLE)
                            .orElse(one)
                            .refuse(
                                    RefusalReason.CROWDED,
                                    bounds.external()
                                            + " clients are connected, which is the limit; close"
                                            + " some connections, or use another node");
            }
            case PEER -> {
                Predicate<InboundConnection> same = other -> other.isPeer(one.sender());
                if (count(same) > MAX_PER_PEER)
                    all.stream()
                            .filter(same)
                            .min(Comparator.comparingLong(InboundConnection::lastFrameNanos))
                            .ifPresent(InboundConnection::closeNow);
            }
            case UNIDENTIFIED, CLOSING -> {}
        }
    }

    synchronized void closed(InboundConnection one) {
        all.remove(one);
        unidentified.remove(one);
        openCount = all.size();
        addPartialBytes(-one.partialFrameBytes());
    }

    /// Adds to the number of bytes in incomplete frames; `more` may be negative.
    void addPartialBytes(long more) {
        if (partialFrameBytes.addAndGet(more) > bounds.partialFrameBytes())
            refuseOldestPartialFrame();
    }

    private synchronized void refuseOldestPartialFrame() {
        Optional<InboundConnection> oldest =
                all.stream()
                        .filter(one -> one.state() != State.PEER)
                        .filter(one -> one.partialFrameBytes() > 0)
                        .min((a, b) -> Long.compare(a.partialSinceNanos(), b.partialSinceNanos()));
        oldest.ifPresent(one ->
                one.refuse(
                        RefusalReason.UNFINISHED,
                        "incomplete frames hold "
                                + bounds.partialFrameBytes()
                                + " bytes, which is the limit, and this connection's"
                                + " frame is the"
                                + " oldest; send each frame in one piece"));
    }

    /// Reserves bytes for an answer; false if there is no room.
    boolean reserveAnswerBytes(int bytes) {
        if (answerBytes.addAndGet(bytes) <= bounds.totalAnswerBytes()) return true;
        answerBytes.addAndGet(-bytes);
        return false;
    }

    void releaseAnswerBytes(int bytes) {
        answerBytes.addAndGet(-bytes);
    }

    /// There was no room for an answer: closes the connection that has read nothing for the
    /// longest.
    synchronized void closeSlowestReader() {
        long now = System.nanoTime();
        all.stream()
                .filter(one -> one.unreadAnswerNanos(now) > ConnectionLimits.MIN_IDLE.toNanos())
                .max((a, b) -> Long.compare(a.unreadAnswerNanos(now), b.unreadAnswerNanos(now)))
                .ifPresent(InboundConnection::closeUnread);
    }

    private long count(Predicate<InboundConnection> which) {
        return all.stream().filter(which).count();
    }

    private static Optional<InboundConnection> newestIdle(
            SequencedSet<InboundConnection> among,
            Predicate<InboundConnection> which,
            Duration idle) {
        long now = System.nanoTime();
        return among.reversed().stream()
                .filter(which)
                .filter(one -> now - one.lastFrameNanos() >= idle.toNanos())
                .findFirst();
    }

    private static boolean isUnidentified(InboundConnection one) {
        return one.state() == State.UNIDENTIFIED;
    }

    private static boolean isExternal(InboundConnection one) {
        return one.state() == State.EXTERNAL;
    }

    private void scheduleTimeoutCheck(EventLoop loop) {
        checkScheduled = !all.isEmpty();
        if (!checkScheduled) return;
        long nanos = bounds.checkInterval().toNanos();
        var _ = loop.schedule(() -> checkTimeouts(loop), nanos, TimeUnit.NANOSECONDS);
    }

    private synchronized void checkTimeouts(EventLoop loop) {
        all.forEach(InboundConnection::requestTimeoutCheck);
        scheduleTimeoutCheck(loop);
    }
}
