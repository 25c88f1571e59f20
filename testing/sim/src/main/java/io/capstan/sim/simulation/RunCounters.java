package io.capstan.sim.simulation;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.recording.operation.ClientOperation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Counts the events of a run other than operations and faults.
public final class RunCounters {
    long events;
    long elections;
    long snapshotsSent;
    long snapshotsInstalled;
    long configurationChanges;
    long framesRefused;
    long replicasStopped;
    private final Map<ShardId, Long> terms = new TreeMap<>();
    private final Map<ShardId, NodeId> leaders = new TreeMap<>();
    private final Map<String, ReadCounts> reads = new TreeMap<>();
    private final Map<ShardId, Long> epochs = new TreeMap<>();
    private final Map<CoverageMark, long[]> marks = new LinkedHashMap<>();
    private long endNanos = Long.MAX_VALUE;

    /// Reads at one level: how many were answered, and how many of them by the leader alone.
    public record ReadCounts(long answered, long byLeader) {
        private static final ReadCounts NONE = new ReadCounts(0, 0);
    }

    /// A replica on this node leads the shard in this term.
    void leaderElected(ShardId shard, long term, NodeId node) {
        Long before = terms.get(shard);
        if (before != null && before >= term) return;
        terms.put(shard, term);
        leaders.put(shard, node);
        elections++;
    }

    /// A configuration was committed.
    void configurationCommitted(ShardId shard, long epoch) {
        Long before = epochs.get(shard);
        if (before == null || before < epoch) {
            epochs.put(shard, epoch);
            if (before != null) configurationChanges++;
        }
    }

    /// Does not count reads that begin later.
    void stopCountingAt(long nanos) {
        endNanos = nanos;
    }

    /// A client has the outcome of an operation.
    void operationCompleted(ClientOperation operation) {
        if (operation.invokedNanos() > endNanos
                || !operation.isRead()
                || operation.result() != ClientOperation.Result.OK) return;
        NodeId leader = leaders.getOrDefault(operation.shard(), NodeId.NONE);
        ReadCounts before = readsAt(operation.level());
        boolean byLeader = operation.answeredBy().equals(List.of(leader));
        reads.put(
                levelName(operation.level()),
                new ReadCounts(before.answered + 1, before.byLeader + (byLeader ? 1 : 0)));
    }

    /// The reads at this level; those with different staleness bounds count together.
    public ReadCounts readsAt(Consistency level) {
        return reads.getOrDefault(levelName(level), ReadCounts.NONE);
    }

    /// The level's name without its bound.
    public static String levelName(Consistency level) {
        return level instanceof Consistency.Bounded ? "bounded" : level.toString();
    }

    /// How many reads were answered at each kind of level.
    public Map<String, Long> readsByLevel() {
        Map<String, Long> byLevel = new TreeMap<>();
        reads.forEach((level, count) -> byLevel.put(level, count.answered));
        return byLevel;
    }

    void markReached(CoverageMark mark) {
        marks.computeIfAbsent(mark, m -> new long[1])[0]++;
    }

    /// Every coverage mark reached so far, in the order in which they were first reached.
    public List<CoverageMark> marksReached() {
        return List.copyOf(marks.keySet());
    }

    public long events() {
        return events;
    }

    public long elections() {
        return elections;
    }

    public long snapshotsSent() {
        return snapshotsSent;
    }

    public long snapshotsInstalled() {
        return snapshotsInstalled;
    }

    public long configurationChanges() {
        return configurationChanges;
    }

    /// Frames that hosts refused because they were corrupt, outdated or from another cluster.
    public long framesRefused() {
        return framesRefused;
    }

    /// Replicas that stopped permanently.
    public long replicasStopped() {
        return replicasStopped;
    }

    /// How often each coverage mark was reached, by name.
    public Map<String, Long> marks() {
        Map<String, Long> byName = new TreeMap<>();
        marks.forEach((mark, count) -> byName.put(mark.name(), count[0]));
        return byName;
    }
}
