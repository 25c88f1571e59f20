package io.capstan.node.host;

import io.capstan.core.id.NodeId;
import io.capstan.membership.liveness.LivenessActor;
import io.capstan.node.catalog.Catalog;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Says whether the other nodes know a node that joins, so that a command may name it on any of
/// them. It only observes: the [io.capstan.node.catalog.CatalogPublisher] writes the node's row.
///
/// A node that starts with its row waits for nothing. That is every founder, and every node that
/// has joined before: they may be started one after another.
final class JoinProgress {
    /// Without a majority the system group records nothing. After this time the node is ready
    /// regardless, and joins later.
    static final Duration MAX_WAIT_FOR_ROW = Duration.ofSeconds(10);

    /// A peer that has sent no heartbeat this long after the row was written may be down.
    static final Duration MAX_WAIT_FOR_PEERS = Duration.ofSeconds(2);

    private enum Stage {
        NEW,
        AWAITS_ROW,
        AWAITS_PEERS,
        ENDED
    }

    private final NodeId self;
    private final Catalog catalog;
    private final LivenessActor liveness;
    private Stage stage;
    private long untilNanos;

    JoinProgress(NodeId self, Catalog catalog, LivenessActor liveness) {
        this.self = self;
        this.catalog = catalog;
        this.liveness = liveness;
        stage = hasRow() ? Stage.ENDED : Stage.NEW;
    }

    /// Empty once the node is known, or has waited long enough since the first call.
    Optional<String> waitsFor(long nowNanos) {
        if (stage == Stage.NEW) begin(Stage.AWAITS_ROW, nowNanos, MAX_WAIT_FOR_ROW);
        if (stage == Stage.AWAITS_ROW && hasRow())
            begin(Stage.AWAITS_PEERS, nowNanos, MAX_WAIT_FOR_PEERS);
        if (nowNanos - untilNanos >= 0) stage = Stage.ENDED;
        return switch (stage) {
            case NEW, AWAITS_ROW -> Optional.of("the system group to record this node");
            case AWAITS_PEERS -> unawarePeers();
            case ENDED -> Optional.empty();
        };
    }

    private void begin(Stage next, long nowNanos, Duration limit) {
        stage = next;
        untilNanos = nowNanos + limit.toNanos();
    }

    private boolean hasRow() {
        return catalog.node(self).isPresent();
    }

    /// A node sends heartbeats only to the nodes in its catalog.
    private Optional<String> unawarePeers() {
        List<String> names = liveness.neverHeard().stream().map(catalog::nameOf).toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(String.join(", ", names) + " to learn of this node");
    }
}
