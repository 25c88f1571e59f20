package io.capstan.node.handshake;

import io.capstan.core.id.NodeId;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.time.HybridClock;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Compares the wall clock with those of the peers, after a start and after it has leapt against
/// the monotonic clock. Meanwhile the node is paused: a stamp from the future would stay in the
/// data after the clock is corrected.
///
/// The node cannot go on by its monotonic clock instead, because the end of a suspension looks like
/// a leap, and then the wall clock is the right one. Silent peers only delay it: a node that
/// returns during a partition must serve.
public final class ClockCheck {
    private static final long MILLI = 1_000_000;

    /// After a suspension, the frames that have waited in the sockets arrive within this time.
    private static final long BACKLOG_NANOS = 500 * MILLI;

    /// The bounds of a peer's wall clock, less this node's monotonic clock.
    private record PeerOffset(long leastMillis, long mostMillis) {}

    private final HybridClock hybrid;
    private final SortedMap<NodeId, PeerOffset> peers = new TreeMap<>();
    private final SortedSet<NodeId> abstainers = new TreeSet<>();
    private long nowNanos;
    private long wallMillis;
    private long leapNanos = Long.MIN_VALUE;
    private boolean watchesLeaps;
    private boolean hasNewLeap;
    private boolean isPaused = true;
    private boolean isConfirmed;
    private Optional<String> fault = Optional.empty();

    public ClockCheck(HybridClock hybrid) {
        this.hybrid = hybrid;
    }

    /// Call it for every reading of the clocks.
    public void clocksRead(long monotonicNanos, long wall) {
        long before = offsetMillis();
        nowNanos = monotonicNanos;
        wallMillis = wall;
        if (!watchesLeaps || !hybrid.isFar(Math.abs(offsetMillis() - before))) return;
        leapNanos = nowNanos;
        hasNewLeap = true;
        isPaused = true;
        isConfirmed = false;
        peers.clear();
        abstainers.clear();
    }

    private long offsetMillis() {
        return wallMillis - nowNanos / MILLI;
    }

    HybridTime wallTime() {
        return HybridTime.ofMillis(Math.max(1, wallMillis));
    }

    /// `theirs` is zero from an earlier release, which abstains.
    void answerReceived(NodeId peer, HybridTime theirs, long askedNanos) {
        if (isConfirmed || askedNanos < leapNanos) return;
        if (theirs.equals(HybridTime.ZERO)) {
            peers.remove(peer);
            abstainers.add(peer);
            return;
        }
        abstainers.remove(peer);
        long millis = theirs.millis();
        peers.put(peer, new PeerOffset(millis - nowNanos / MILLI, millis - askedNanos / MILLI));
    }

    /// An ordinary frame, which has at least its sender's wall time. After a leap it stands in for
    /// an answer that cannot come: a question needs a new connection, and by a clock that is far
    /// ahead the peers' certificates have expired.
    void frameReceived(NodeId peer, HybridTime sent) {
        boolean isAfterLeap = leapNanos != Long.MIN_VALUE && nowNanos >= leapNanos + BACKLOG_NANOS;
        if (!isPaused || !isAfterLeap || sent.equals(HybridTime.ZERO)) return;
        long millis = sent.millis() - nowNanos / MILLI;
        var offset = new PeerOffset(millis, millis);
        if (isEarlier(offset)) peers.putIfAbsent(peer, offset);
        else peers.computeIfPresent(peer, (_, known) -> isEarlier(known) ? null : known);
    }

    /// For a node that has nobody to ask.
    void trust() {
        isPaused = false;
        isConfirmed = true;
        fault = Optional.empty();
    }

    /// Call it in every turn, once the start has waited for the answers of the peers.
    void advance(int allNodes) {
        watchesLeaps = true;
        if (isConfirmed) return;
        if (allNodes == 1) {
            trust();
            return;
        }
        int nodes = Math.max(1, allNodes - abstainers.size());
        fault = findFault(nodes);
        boolean lacksAnswers =
                peers.size() < nodes - 1
                        && 2 * (peers.size() - earlierPeers() - laterPeers() + 1) <= nodes;
        boolean awaitsAnswers =
                lacksAnswers && nowNanos < leapNanos + StartProgress.FIRST_ANSWER_NANOS;
        isPaused = fault.isPresent() || awaitsAnswers;
        isConfirmed = !isPaused && peers.size() + abstainers.size() > 0 && !lacksAnswers;
    }

    /// In a tie the later clock pauses, because only that one does lasting harm.
    private Optional<String> findFault(int nodes) {
        if (2 * earlierPeers() > peers.size())
            return Optional.of(
                    "its clock is ahead of the other nodes' clocks; correct the wrong clock");
        if (2 * laterPeers() > nodes)
            return Optional.of(
                    "its clock is behind the other nodes' clocks; correct the wrong clock");
        if (hybrid.isFar(hybrid.last().millis() - wallMillis))
            return Optional.of("its clock was set back; if it is right now, restart the node");
        return Optional.empty();
    }

    private long earlierPeers() {
        return peers.values().stream().filter(this::isEarlier).count();
    }

    private boolean isEarlier(PeerOffset peer) {
        return hybrid.isFar(offsetMillis() - peer.mostMillis);
    }

    private long laterPeers() {
        return peers.values().stream()
                .filter(peer -> hybrid.isFar(peer.leastMillis - offsetMillis()))
                .count();
    }

    /// Whether the clock has leapt since the last call.
    boolean takeLeapFlag() {
        boolean was = hasNewLeap;
        hasNewLeap = false;
        return was;
    }

    public boolean isPaused() {
        return isPaused;
    }

    /// False also while the node serves only because too few peers answer.
    public boolean isConfirmed() {
        return isConfirmed;
    }

    /// Why the node stays paused.
    public Optional<String> fault() {
        return fault;
    }
}
