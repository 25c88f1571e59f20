package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.protocol.GroupInvariants;
import io.capstan.replication.pbft.message.Checkpoint;
import io.capstan.replication.pbft.message.Payload.Votes;
import io.capstan.replication.pbft.message.PbftMessage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// What holds among the honest replicas of a shard, over a whole run:
///
/// 1. All commit the same batch for a sequence number, with rising stamps.
/// 2. None sends PREPARE for two batches with one sequence number in one view, even after a
///    restart.
final class PbftGroupInvariants implements GroupInvariants<PbftMessage> {
    private record Slot(ReplicaId replica, long epoch, long view, long sequence) {}

    private final Map<Long, Checkpoint> committed = new TreeMap<>();
    private final Map<Slot, Bytes> accepted = new LinkedHashMap<>();
    private final Map<ReplicaId, PbftReplica> observed = new TreeMap<>();

    @Override
    public void checkAfterStep(ReplicaId id, Replica<PbftMessage> actor) {
        PbftReplica replica = (PbftReplica) actor;
        if (observed.put(id, replica) != replica)
            replica.commitment.observer = end -> check(id, end);
        check(id, replica.state.log.committed());
        Votes votes = replica.state.peers.self().votes;
        for (int i = 0; i < votes.accepted().digests().size(); i++) {
            Slot slot = new Slot(id, votes.epoch(), votes.view(), votes.accepted().first() + i);
            Bytes digest = votes.accepted().digests().get(i);
            Invariant.check(
                    accepted.computeIfAbsent(slot, _ -> digest).equals(digest),
                    "two batches were accepted for %s",
                    slot);
        }
    }

    private void check(ReplicaId id, Checkpoint end) {
        Checkpoint first = committed.computeIfAbsent(end.sequence(), _ -> end);
        Invariant.check(first.equals(end), "%s commits %s, but %s was committed", id, end, first);
        Checkpoint before = committed.get(end.sequence() - 1);
        Invariant.check(
                before == null || end.stamp().isAfter(before.stamp()),
                "%s is not stamped after %s",
                end,
                before);
    }
}
