package io.capstan.verify.live;

import io.capstan.core.policy.AccessMode;
import io.capstan.verify.live.wire.WireFailure;
import io.capstan.verify.live.wire.WireSession;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// The connection of one client in one mode. After a failure it connects again, to its next node.
///
/// A new connection is a new process of the history, unless it has taken the session's token along.
final class WireConnection implements AutoCloseable {
    /// A roaming client changes its node after so many requests.
    private static final int REQUESTS_PER_NODE = 3;

    private final WireTable table;
    private final AccessMode mode;
    private final List<Integer> nodes;
    private final boolean roams;
    private final Duration timeout;
    private final OperationRecorder recorder;
    private final Map<Integer, WireSession> sessions = new TreeMap<>();
    private int node;
    private long requests;
    private long process;

    WireConnection(
            WireTable table,
            AccessMode mode,
            List<List<Integer>> stations,
            OperationRecorder recorder,
            Duration timeout) {
        this.timeout = timeout;
        this.table = table;
        this.mode = mode;
        this.recorder = recorder;
        nodes = stations.stream().flatMap(List::stream).toList();
        roams = stations.size() > 1;
        node = nodes.getFirst();
        process = recorder.newProcess();
    }

    /// Returns the process of the next request.
    long chooseNode() {
        if (!roams || ++requests % REQUESTS_PER_NODE != 0) return process;
        WireSession earlier = sessions.get(node);
        moveOn();
        try {
            if (earlier != null && mode.isSessionLevel() && session().continueFrom(earlier))
                return process;
        } catch (WireFailure failure) {
            close();
        }
        process = recorder.newProcess();
        return process;
    }

    <T> T call(Function<WireSession, T> request) {
        try {
            return request.apply(session());
        } catch (WireFailure failure) {
            Optional.ofNullable(sessions.remove(node)).ifPresent(WireSession::close);
            moveOn();
            process = recorder.newProcess();
            throw failure;
        }
    }

    private WireSession session() {
        return sessions.computeIfAbsent(node, _ -> table.open(node, mode.name(), timeout));
    }

    private void moveOn() {
        node = nodes.get((nodes.indexOf(node) + 1) % nodes.size());
    }

    @Override
    public void close() {
        sessions.values().forEach(WireSession::close);
        sessions.clear();
    }
}
