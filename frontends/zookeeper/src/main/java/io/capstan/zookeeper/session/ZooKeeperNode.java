package io.capstan.zookeeper.session;

import io.capstan.client.RequestFailure;
import io.capstan.core.request.Refusal;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.GatewaySession;
import io.capstan.zookeeper.watch.WatchIndex;
import io.capstan.zookeeper.wire.OpCode;
import java.util.LinkedHashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;

/// What the connections of one node share.
public final class ZooKeeperNode {
    /// Each reason for a refusal is logged at most once in this time.
    private static final long LOG_INTERVAL_NANOS = 60_000_000_000L;

    final GatewayNode node;
    final TreeTable table;
    final WatchIndex watches;

    /// The connections that have a stored session, by its id.
    final Map<Long, ZooKeeperSession> sessions = new LinkedHashMap<>();

    final LongSummaryStatistics latencyNanos = new LongSummaryStatistics();
    private final Map<String, Long> loggedNanos = new TreeMap<>();

    public ZooKeeperNode(GatewayNode node) {
        this.node = node;
        table = new TreeTable(node, this::logRefusal);
        watches = new WatchIndex(node);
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
        log(why, why);
    }

    void logFailure(RequestFailure failure) {
        if (failure.outcome() instanceof Refusal refusal)
            log(refusal.code().name(), refusal.message());
    }

    private void log(String kind, String why) {
        long now = node.loop().monotonicNanos();
        loggedNanos.values().removeIf(nanos -> now - nanos > LOG_INTERVAL_NANOS);
        if (loggedNanos.putIfAbsent(kind, now) == null)
            node.loop().warn("refused a client of ZooKeeper: " + why);
    }
}
