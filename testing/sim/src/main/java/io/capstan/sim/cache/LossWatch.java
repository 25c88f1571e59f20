package io.capstan.sim.cache;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.MemoryOptions;
import io.capstan.core.quorum.VoteResult;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.node.host.NodeStatus;
import io.capstan.sim.world.World;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Watches from outside when the card of a memory table allows its one shard to lose all rows: when
/// the replicas that have them are no majority, or one lacks them and there is no leader for long.
final class LossWatch {
    private final World world;
    private final TableId table;
    private final long patienceNanos;
    private @Nullable ShardDescriptor shard;
    private long lastLedNanos;
    private boolean atRisk;
    private long lastRiskNanos = -1;

    /// The process in each place whose replica was last seen with its rows. One that gives them up
    /// in a vote must not excuse that vote.
    private final Map<Integer, Integer> filled = new TreeMap<>();

    LossWatch(World world, TableId table) {
        this.world = world;
        this.table = table;
        patienceNanos =
                (MemoryOptions.PATIENCE_TIMEOUTS - 1)
                        * world.options().replication().electionTimeout().toNanos();
    }

    boolean allowsLossOfWriteBegunAt(long nanos) {
        return atRisk || lastRiskNanos >= nanos;
    }

    void look(SortedMap<Integer, NodeStatus> running) {
        SortedSet<ReplicaId> withRows = new TreeSet<>();
        boolean refills = false;
        boolean led = false;
        for (Map.Entry<Integer, NodeStatus> node : running.entrySet())
            for (NodeStatus.ReplicaStatus replica : node.getValue().replicas()) {
                if (!replica.descriptor().table().equals(table) || !replica.failure().isEmpty())
                    continue;
                if (shard == null || replica.descriptor().epoch() > shard.epoch())
                    shard = replica.descriptor();
                int process = world.node(node.getKey()).incarnation();
                if (replica.status().repair() == ActorStatus.Repair.REFILLING) refills = true;
                else filled.put(node.getKey(), process);
                if (filled.getOrDefault(node.getKey(), -1) == process)
                    withRows.add(replica.address().replica());
                led |= replica.status().isLeader();
            }
        if (led) lastLedNanos = world.now();
        boolean majority =
                shard != null
                        && shard.configuration().quorum().voteResult(withRows::contains)
                                == VoteResult.WON;
        if (!majority || (refills && world.now() - lastLedNanos > patienceNanos)) atRisk = true;
        else if (led && !refills) atRisk = false;
        if (atRisk) lastRiskNanos = world.now();
    }
}
