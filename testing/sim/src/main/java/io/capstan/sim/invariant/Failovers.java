package io.capstan.sim.invariant;

import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.OperationObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Knows in which term each write was first applied, and so which writes a change of the leader may
/// have lost, and which it certainly has.
///
/// Example: the leader of term 1 applies writes at the indexes 7 and 8. Once term 2 has a leader,
/// both may be lost. Once that leader applies index 7 and then a new write, at index 8 or later,
/// the old one at index 8 is lost.
///
/// Law: a table without [Trait#LOSSY_FAILOVER] loses no acknowledged write in this way.
public final class Failovers implements OperationObserver {
    private record Entry(long term, long index) {}

    private static final class ShardHistory {
        final Map<ReplicaId, Long> knownTerms = new TreeMap<>();
        final TreeMap<Long, Entry> entriesByStamp = new TreeMap<>();

        /// The index that each replica applied last, unless it has installed a snapshot since.
        final Map<ReplicaId, Long> lastIndexes = new TreeMap<>();

        /// The lowest index from which on each term has applied none of the earlier terms' writes.
        final TreeMap<Long, Long> firstIndexes = new TreeMap<>();

        final List<ClientOperation> durableWrites = new ArrayList<>();
        long newestTerm;

        boolean isLost(ClientOperation write) {
            Entry entry = entriesByStamp.get(write.stamp().value());
            return entry != null
                    && firstIndexes.tailMap(entry.term, false).values().stream()
                            .anyMatch(first -> first <= entry.index);
        }
    }

    private final ViolationCollector violations;
    private final Map<ShardId, ShardHistory> shards = new TreeMap<>();
    private final Set<String> lossyTables = new TreeSet<>();
    private final Set<String> durableTables = new TreeSet<>();

    /// For each session and table, the newest term of each shard when it was last told of a loss.
    private final Map<String, Map<ShardId, Long>> told = new TreeMap<>();

    public Failovers(ViolationCollector violations) {
        this.violations = violations;
    }

    @Override
    public void tableAdded(String table, Guarantees guarantees) {
        if (guarantees.policy().has(Trait.LOSSY_FAILOVER)) lossyTables.add(table);
        else if (guarantees.policy().has(Trait.LEADER)) durableTables.add(table);
    }

    /// Ids of shards, terms and indexes will be used again.
    public void forgetShards() {
        shards.clear();
    }

    private ShardHistory of(ShardId shard) {
        return shards.computeIfAbsent(shard, _ -> new ShardHistory());
    }

    public void termKnown(ActorAddress replica, long term) {
        ShardHistory shard = of(replica.shard());
        shard.knownTerms.merge(replica.replica(), term, Math::max);
        shard.newestTerm = Math.max(shard.newestTerm, term);
    }

    public void applied(ActorAddress replica, long index, HybridTime stamp) {
        ShardHistory shard = of(replica.shard());
        long term = shard.knownTerms.getOrDefault(replica.replica(), 0L);
        Long last = shard.lastIndexes.put(replica.replica(), index);
        if (shard.entriesByStamp.putIfAbsent(stamp.value(), new Entry(term, index)) != null) return;
        long first = last == null ? index : Math.min(last + 1, index);
        if (first >= shard.firstIndexes.getOrDefault(term, Long.MAX_VALUE)) return;
        shard.firstIndexes.put(term, first);
        shard.durableWrites.forEach(this::requireKept);
    }

    public void snapshotInstalled(ActorAddress replica) {
        of(replica.shard()).lastIndexes.remove(replica.replica());
    }

    @Override
    public void invoked(ClientOperation operation) {}

    @Override
    public void completed(ClientOperation operation) {
        if (operation.wasToldOfLoss())
            shards.forEach((id, shard) -> termsWhenTold(operation).put(id, shard.newestTerm));
        if (operation.isRead()
                || operation.result() != ClientOperation.Result.OK
                || !durableTables.contains(operation.table())) return;
        of(operation.shard()).durableWrites.add(operation);
        requireKept(operation);
    }

    private Map<ShardId, Long> termsWhenTold(ClientOperation operation) {
        return told.computeIfAbsent(
                operation.client() + "/" + operation.table(), _ -> new TreeMap<>());
    }

    private void requireKept(ClientOperation write) {
        if (of(write.shard()).isLost(write))
            violations.report(
                    ViolationCollector.LOST_WRITE,
                    write
                            + "\nIt was acknowledged, but a later leader of "
                            + write.shard()
                            + " went on without it.");
    }

    /// Whether the read may miss this version, because its table may have lost it.
    boolean mayHaveLost(ClientOperation read, long version) {
        return lossyTables.contains(read.table())
                && termOf(read, version) < of(read.shard()).newestTerm;
    }

    /// Whether the read's session was told of a loss after the term of this version had ended.
    boolean wasTold(ClientOperation read, long version) {
        return termOf(read, version) < termsWhenTold(read).getOrDefault(read.shard(), 0L);
    }

    private long termOf(ClientOperation read, long version) {
        Map.Entry<Long, Entry> entry = of(read.shard()).entriesByStamp.floorEntry(version);
        return entry == null ? 0 : entry.getValue().term;
    }
}
