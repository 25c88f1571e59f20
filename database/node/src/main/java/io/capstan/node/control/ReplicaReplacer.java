package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.cell.LostReplicaRows;
import io.capstan.kernel.members.MembershipTransition;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogActor;
import io.capstan.node.catalog.NoMessage;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.NodeWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Asks the groups of this live node to replace those of its replicas that lost their persisted
/// data: only the node itself knows of the loss. A node that is lost as a whole is replaced by
/// command or by healing.
///
/// It keeps no state that matters: what is missing follows from the catalog and from what the disk
/// holds of the replicas, and every request is conditional on the shard's epoch. While a job
/// empties the node, the job moves these replicas too.
///
/// Invariant: at most one change per shard is in progress from here, and at most
/// [MemberChanges#MAX_MOVES] in all.
public final class ReplicaReplacer implements CatalogActor {
    /// Starts a check.
    public static final Timer REPLACE = new Timer("reseat");

    private static final Duration PAUSE = Duration.ofMillis(500);

    /// What the node's disk knows of its replicas.
    public interface LocalReplicas {
        /// Shards whose local replica has lost its persisted data and is not replaced yet.
        SortedSet<ShardId> lostShards();

        /// Whether a replica with this id will never take part here.
        boolean isUnusable(ShardId shard, ReplicaId replica);

        /// Whether it lacks its latest writes anyway, so that a recovery could not save them.
        boolean isOutdated(ShardId shard, ReplicaId replica);
    }

    private final Catalog catalog;
    private final SystemTableRequests calls;
    private final NodeId self;
    private final LocalReplicas localReplicas;
    private final NodeWatch nodes;
    private final SortedMap<RequestId, ShardId> changes = new TreeMap<>();
    private final SortedMap<ShardId, Long> changedEpochs = new TreeMap<>();

    /// `calls`: a session of its own, because a call can take as long as filling a replica.
    public ReplicaReplacer(
            Catalog catalog,
            SystemTableRequests calls,
            NodeId self,
            LocalReplicas localReplicas,
            NodeWatch nodes) {
        this.nodes = nodes;
        this.catalog = catalog;
        this.calls = calls;
        this.self = self;
        this.localReplicas = localReplicas;
    }

    @Override
    public void timerFired(CurrentTime now, Outbox<NoMessage> out) {
        if (localReplicas.lostShards().isEmpty()) return;
        if (catalog.jobOn(self).isEmpty())
            for (ShardId shard : localReplicas.lostShards())
                if (!isBusy(shard)) catalog.shard(shard).ifPresent(row -> replace(now, row, out));
        out.schedule(REPLACE, PAUSE);
    }

    /// Whether this node is changing the shard.
    private boolean isBusy(ShardId shard) {
        return changes.containsValue(shard) || changes.size() >= MemberChanges.MAX_MOVES;
    }

    private void replace(CurrentTime now, ShardDescriptor row, Outbox<NoMessage> out) {
        // The shard has been changed, and the catalog does not show it yet.
        if (changedEpochs.getOrDefault(row.shard(), 0L) > row.epoch() || !calls.hasRoom()) return;
        Predicate<ReplicaId> dead = replica -> localReplicas.isUnusable(row.shard(), replica);
        if (catalog.lacks(row, Trait.ONE_ORDER)
                && mayHoldLastCopy(
                        row,
                        catalog,
                        member ->
                                member.node().equals(self)
                                        && dead.test(member.replica())
                                        && !localReplicas.isOutdated(
                                                row.shard(), member.replica()))) return;
        Optional<AdminOperation.ChangeMembers> change =
                catalog.lacks(row, Trait.LEADER_CHANGES_MEMBERS)
                        ? ReplicaReplacement.ofLeaderless(row, self, dead)
                        : ReplicaReplacement.of(row, self, dead);
        if (change.isEmpty()) return;
        Request call =
                mayHaveNobodyToAsk(row)
                                && MembershipTransition.plan(
                                                row, change.get().changes(), catalog.hasSpares(row))
                                        instanceof MembershipTransition.Next(ShardDescriptor next)
                        ? changeRow(now, row, next)
                        : calls.changeMembers(now, row, change.get());
        changes.put(call.id(), row.shard());
        out.call(call);
    }

    /// If all replicas of a leaderless shard come from old copies, each has stopped in favour of
    /// the others. Once some are given up, the rest run again and pass their rows on.
    private boolean mayHaveNobodyToAsk(ShardDescriptor row) {
        return catalog.lacks(row, Trait.ONE_ORDER)
                && row.members().stream()
                        .allMatch(member ->
                                member.node().equals(self)
                                        ? localReplicas.isOutdated(row.shard(), member.replica())
                                        : nodes.isAlive(member.node()));
    }

    private Request changeRow(CurrentTime now, ShardDescriptor row, ShardDescriptor next) {
        Bytes key = CatalogKeys.shard(row.shard());
        List<Mutation> puts = new ArrayList<>();
        if (catalog.allows(Feature.AVAILABLE_CONSTRAINTS)
                && catalog.table(row.table())
                        .flatMap(table -> table.policy().quorum())
                        .filter(its -> its.conflict() == ConflictRule.CELLS)
                        .isPresent()) puts.addAll(LostReplicaRows.ofChange(row, next));
        puts.add(new Mutation.Put(key, ShardDescriptorCodec.INSTANCE.encode(next)));
        return calls.change(now, List.of(SystemTableRequests.unchanged(catalog, key)), puts);
    }

    /// A shard without a leader gives a lost replica up at once. Only an operator may decide that
    /// if no other has the rows, or if so many are lost that they alone may have made a quorum of
    /// several.
    public static boolean mayHoldLastCopy(
            ShardDescriptor row, Catalog catalog, Predicate<Member> isLost) {
        SortedSet<ReplicaId> holders = MembershipTransition.caughtUpReplicas(row);
        long left =
                row.members().stream()
                        .filter(member ->
                                holders.contains(member.replica()) && !isLost.test(member))
                        .count();
        int quorum = catalog.guarantees(row.table()).map(Guarantees::writeQuorum).orElse(1);
        return left < holders.size()
                && (left == 0
                        || (quorum > 1 && row.configuration().voters().size() - left >= quorum));
    }

    @Override
    public void answered(
            CurrentTime now, RequestId call, NodeOutcome outcome, Outbox<NoMessage> out) {
        calls.answered(call);
        ShardId shard = changes.remove(call);
        if (shard != null
                && outcome instanceof Outcome.Done done
                && done.result() instanceof Result.AdminCompleted(long epoch))
            changedEpochs.put(shard, epoch);
    }

    @Override
    public ActorStatus status() {
        return new ActorStatus(
                changes.isEmpty() ? "idle" : "reseating",
                0,
                0,
                catalog.version(),
                0,
                NodeId.NONE,
                "changes=" + changes.size());
    }

    @Override
    public void checkInvariants() {
        Invariant.check(
                changes.size() <= MemberChanges.MAX_MOVES
                        && changes.values().stream().distinct().count() == changes.size(),
                "changes under way: %s",
                changes);
    }
}
