package io.capstan.node.link;

import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network.Priority;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The connections from this node to one peer, and what the peer has last reported.
final class Link {
    /// A link is watched for so many rounds after its last use. Then it costs nothing more.
    private static final int WATCHED_ROUNDS = 20;

    /// A link in lasting use gets a large probe once in so many rounds.
    private static final int LARGE_PROBE_ROUNDS = 25;

    /// A peer that has just returned needs some rounds until all connections to it are open.
    private static final int FAULT_SHOWN_ROUNDS = 8;

    private static final int NEW_CONNECTION_FAILED_ROUNDS =
            ConnectionProgress.REPLACED_ROUNDS + ConnectionProgress.STALLED_ROUNDS;

    final NodeId peer;
    private final ConnectionProgress liveness = new ConnectionProgress();
    private final ConnectionProgress data = new ConnectionProgress();
    private final ConnectionProgress bulk = new ConnectionProgress();
    private final Map<Priority, Long> newestArrived = new EnumMap<>(Priority.class);
    private LinkReport report = LinkReport.NONE;
    private long roundsSinceUse = WATCHED_ROUNDS;
    private long roundsSinceReport = ConnectionProgress.STALLED_ROUNDS;
    private long watchedRounds;
    private long faultyRounds;
    private long roundsSinceDataStalled = WATCHED_ROUNDS;
    private long onlySmallFramesRounds;

    /// The way around this link; null while it works, or no peer offers one.
    @Nullable Route detour;

    /// The first node on the way, and the number of links.
    record Route(NodeId next, int links) {}

    Link(NodeId peer) {
        this.peer = peer;
    }

    ConnectionProgress connection(Priority priority) {
        return switch (priority) {
            case LIVENESS -> liveness;
            case DATA -> data;
            case BULK -> bulk;
        };
    }

    void used() {
        roundsSinceUse = 0;
    }

    void arrived(Priority priority, long lamport) {
        newestArrived.merge(priority, lamport, Math::max);
    }

    long newestArrived(Priority priority) {
        return newestArrived.getOrDefault(priority, 0L);
    }

    void reported(LinkReport latest) {
        Iterator<LinkReport.Arrivals> arrivals = latest.arrivals().iterator();
        for (Priority priority : Priority.values())
            connection(priority).reported(arrivals.next(), !isHeard());
        report = latest;
        roundsSinceReport = 0;
        if (!isStalled()) detour = null;
    }

    /// The peer's last report, while that is recent.
    LinkReport report() {
        return isHeard() ? report : LinkReport.NONE;
    }

    void stopWaiting() {
        liveness.stopWaiting();
        data.stopWaiting();
        bulk.stopWaiting();
    }

    void roundEnded() {
        roundsSinceUse++;
        roundsSinceReport++;
        if (!isWatched()) stopWaiting();
        for (Priority priority : Priority.values()) connection(priority).roundEnded();
        watchedRounds = isWatched() ? watchedRounds + 1 : 0;
        faultyRounds = isHeard() && isStalled() ? faultyRounds + 1 : 0;
        roundsSinceDataStalled = data.isStalled() ? 0 : roundsSinceDataStalled + 1;
        onlySmallFramesRounds =
                bulk.isStalled() && !liveness.isStalled() ? onlySmallFramesRounds + 1 : 0;
    }

    boolean isWatched() {
        return roundsSinceUse < WATCHED_ROUNDS;
    }

    boolean isHeard() {
        return roundsSinceReport < ConnectionProgress.STALLED_ROUNDS;
    }

    boolean canBeForgotten() {
        return !isWatched() && roundsSinceReport > WATCHED_ROUNDS;
    }

    boolean isOverdue() {
        return liveness.isOverdue() || data.isOverdue() || bulk.isOverdue();
    }

    boolean isStalled() {
        return liveness.isStalled() || data.isStalled() || bulk.isStalled();
    }

    /// What has stalled one connection may stall the others, so all prove themselves. A silent peer
    /// is not worth a large probe.
    boolean needsProbe(Priority priority) {
        boolean isInDoubt = isStalled() || connection(priority).isOverdue();
        if (priority != Priority.BULK) return isInDoubt;
        return isHeard() && (isInDoubt || (watchedRounds + 1) % LARGE_PROBE_ROUNDS == 0);
    }

    /// Heartbeats stay on a connection that works, so that they do not depend on a third node.
    NodeId nextHop(Priority priority) {
        if (detour == null || (priority == Priority.LIVENESS && !liveness.isStalled())) return peer;
        return detour.next();
    }

    /// The way by which frames are known to arrive; null if there is none.
    @Nullable Route route() {
        if (isStalled()) return detour;
        return isWatched() && isHeard() ? new Route(peer, 1) : null;
    }

    /// A new data connection works until its first large frame, which is no recovery.
    boolean isBlocked() {
        return faultyRounds >= FAULT_SHOWN_ROUNDS
                && detour == null
                && isStalled()
                && roundsSinceDataStalled < WATCHED_ROUNDS;
    }

    Optional<LinkFault> fault(Function<NodeId, String> names) {
        if (report().isBlocked() && !isBlocked())
            return Optional.of(new LinkFault(LinkFault.Kind.RETURNS_NO_DATA, "", true));
        if (faultyRounds < FAULT_SHOWN_ROUNDS || !isStalled()) return Optional.empty();
        String relay = detour == null ? "" : names.apply(detour.next());
        return Optional.of(new LinkFault(kindOfFault(), relay, isBlocked()));
    }

    private LinkFault.Kind kindOfFault() {
        if (liveness.isStalled()) return LinkFault.Kind.CUT;
        return onlySmallFramesRounds >= NEW_CONNECTION_FAILED_ROUNDS
                ? LinkFault.Kind.DROPS_LARGE_PACKETS
                : LinkFault.Kind.STALLED;
    }
}
