package io.capstan.replication.raft;

import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.protocol.GroupInvariants;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.LogGroupInvariants;
import io.capstan.replication.log.LogState;
import io.capstan.replication.log.TermMessage;
import java.util.SortedMap;
import java.util.TreeMap;

/// Checks Raft's properties within each history of a shard. A durable shard has one; a shard in
/// memory begins another with each [ResetElection]. Leaders and members must agree across all.
final class HistoryInvariants implements GroupInvariants<TermMessage> {
    private final SortedMap<Long, LogGroupInvariants<TermMessage>> histories = new TreeMap<>();
    private final SortedMap<Long, ReplicaId> leaders = new TreeMap<>();
    private final SortedMap<Long, ShardDescriptor> epochs = new TreeMap<>();
    private long newestLed;

    @Override
    public void checkAfterStep(ReplicaId id, Replica<TermMessage> stepped) {
        long history =
                stepped instanceof MemoryReplica replica ? checkAcrossHistories(replica.state) : 0;
        histories
                .computeIfAbsent(history, _ -> new LogGroupInvariants<>())
                .checkAfterStep(id, stepped);
    }

    /// Returns the term in which the replica's history began.
    private long checkAcrossHistories(LogState state) {
        long history = state.commit >> ResetElection.TERM_SHIFT;
        if (state.role instanceof Leader) {
            ReplicaId known = leaders.computeIfAbsent(state.term(), _ -> state.self);
            Invariant.check(known.equals(state.self), "term %s has two leaders", state.term());
            Invariant.check(
                    state.term() < leaders.lastKey() || history >= newestLed,
                    "history %s continues after %s began",
                    history,
                    newestLed);
            newestLed = Math.max(newestLed, history);
        }
        if (!state.uninitialized) {
            ShardDescriptor agreed = state.configurations.inForceAt(state.commit);
            ShardDescriptor known = epochs.computeIfAbsent(agreed.epoch(), _ -> agreed);
            Invariant.check(known.equals(agreed), "both %s and %s are committed", known, agreed);
        }
        return history;
    }
}
