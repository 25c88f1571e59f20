package io.capstan.zookeeper.session;

import io.capstan.client.RequestFailure;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Refusal;
import io.capstan.kernel.program.WorkLimits;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.cluster.FrameQueue;
import io.capstan.serving.cluster.RareWarnings;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.GatewaySession;
import io.capstan.zookeeper.watch.WatchIndex;
import io.capstan.zookeeper.wire.OpCode;
import java.util.LinkedHashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;

/// What the connections of one node share.
public final class ZooKeeperNode {
    private static final String CLOSED = "closed a connection of ZooKeeper: ";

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
    private final RareWarnings warnings;

    public ZooKeeperNode(GatewayNode node, ClientLimits limits, WorkLimits work) {
        this.node = node;
        this.limits = limits;
        this.work = work;
        table = new TreeTable(node, this::logRefusal);
        childLists = new ChildLists(table, node.memory(), work);
        largeFrames = new FrameQueue(node.loop());
        watches = new WatchIndex(node);
        warnings = new RareWarnings(node.loop());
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
        warnings.warn(why, "refused a client of ZooKeeper: " + why);
    }

    /// The protocol has no place for the reason. `why` has nothing that a client has chosen.
    void logClose(String why) {
        warnings.warn(why, CLOSED + why);
    }

    void logClose(RequestFailure failure) {
        if (failure.outcome() instanceof Refusal refusal)
            warnings.warn(refusal.code().name(), CLOSED + refusal.message());
        else logClose("the tree's shard has not answered; check capstan status");
    }
}
