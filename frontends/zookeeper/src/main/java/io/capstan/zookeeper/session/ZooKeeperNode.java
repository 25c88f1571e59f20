package io.capstan.zookeeper.session;

import io.capstan.client.RequestFailure;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Refusal;
import io.capstan.kernel.program.WorkLimits;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.GatewaySession;
import io.capstan.zookeeper.watch.WatchIndex;
import io.capstan.serving.session.FrameQueue;
import io.capstan.zookeeper.wire.OpCode;
import java.util.LinkedHashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;

/// What the connections of one node share.
public final class ZooKeeperNode {
    private static final String CLOSED = "closed a connection of ZooKeeper: ";

    /// Each reason for a refusal or a close is logged at most once in this time.
    private static final long LOG_INTERVAL_NANOS = 60_000_000_000L;

    final GatewayNode node;
    final ClientLimits limits;
    final WorkLimits work;
    final TreeTable table;
    final ChildLists childLists;
    final FrameQueue largeFrames;
    final WatchIndex watches;

    /// The connections that have a stored session, by its id.
    final Map<Long, ZooKeeperSession> sessions = new LinkedHashMap<>();

    final LongSummaryStatistics latencyNanos = new LongSummaryStatistics();
    private final Map<String, Long> loggedNanos = new TreeMap<>();

    public ZooKeeperNode(GatewayNode node, ClientLimits limits, WorkLimits work) {
        this.node = node;
        this.limits = limits;
        this.work = work;
        table = new TreeTable(node, this::logRefusal);
        childLists = new ChildLists(table, node.memory(), work);
        largeFrames = new FrameQueue(node.loop());
        watches = new WatchIndex(node);
    }

    boolean allowsExtensions() {
        return node.view().allows(Feature.TREE_EXTENSIONS);
    }

    public GatewaySession open(ClientConnection connection, RemoteClient client) {
        return new ZooKeeperSession(this, connection, client);
    }

    void count(OpCode type, GatewayNode.Ending ending, long arrivalNanos) {
        long nanos = node.loop().monotonicNanos() - arrivalNanos;
        latencyNanos.accept(nanos);
        node.count(type.word, ending, nanos);
    }

    /// `why` has nothing that a client has chosen.
    void logRefusal(String why) {
        log(why, "refused a client of ZooKeeper: " + why);
    }

    /// The protocol has no place for the reason. `why` has nothing that a client has chosen.
    void logClose(String why) {
        log(why, CLOSED + why);
    }

    void logClose(RequestFailure failure) {
        if (failure.outcome() instanceof Refusal refusal)
            log(refusal.code().name(), CLOSED + refusal.message());
        else logClose("the tree's shard has not answered; check capstan status");
    }

    private void log(String kind, String line) {
        long now = node.loop().monotonicNanos();
        loggedNanos.values().removeIf(nanos -> now - nanos > LOG_INTERVAL_NANOS);
        if (loggedNanos.putIfAbsent(kind, now) == null) node.loop().warn(line);
    }
}
