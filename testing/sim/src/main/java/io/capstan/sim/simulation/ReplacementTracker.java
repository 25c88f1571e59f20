package io.capstan.sim.simulation;

import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.List;
import java.util.Optional;

/// Tracks the replacement of lost replicas and nodes until it is complete. A replacement is made by
/// membership changes of this client, by a job of the cluster, or by the node itself.
final class ReplacementTracker {
    private final World world;
    private final ClusterAdmin admin;
    private int pending;

    ReplacementTracker(World world, ClusterAdmin admin) {
        this.world = world;
        this.admin = admin;
    }

    /// Whether a replacement is pending.
    boolean isBusy() {
        return pending > 0;
    }

    /// Replaces `lost` by a new replica on `replacement`, with as many retries as needed; then runs
    /// `done`. A lost learner is only removed. If `replacement` accepts no replica at all, `failed`
    /// runs once. If `replacement` itself is lost meanwhile, this ends.
    void replace(
            ShardId shard, ReplicaId lost, NodeId replacement, Runnable done, Runnable failed) {
        pending++;
        new ManualReplacement(shard, lost, replacement, done, failed).step();
    }

    /// Waits until the node has replaced its own lost replica; then runs `done`. If that does not
    /// happen, `failed` runs once. If the node itself is lost meanwhile, this ends.
    void awaitSelfReplacement(ActorAddress lost, Runnable done, Runnable failed) {
        pending++;
        new SelfReplacement(lost, done, failed).poll();
    }

    /// Starts the cluster's job that replaces a lost node by `replacement`, and waits for its end;
    /// then runs `done`. If the job is refused repeatedly, for instance because `replacement`
    /// already holds a replica of the same shard, `refused` runs instead.
    void replaceNode(NodeId lost, NodeId replacement, Runnable done, Runnable refused) {
        pending++;
        new NodeReplacementJob(lost, replacement, done, refused).request();
    }

    /// A job that replaces a node. Requesting it again while it runs does not start a second one,
    /// so a lost response does no harm. It is even necessary if the lost node was still considered
    /// alive, because the job then waits for the node.
    private final class NodeReplacementJob {
        private static final int MAX_REQUESTS = 12;

        /// After this many polls of a running job it is requested again.
        private static final int POLLS_PER_REQUEST = 20;

        private final NodeId lost;
        private final NodeId replacement;
        private final Runnable done;
        private final Runnable refused;
        private int requests;

        NodeReplacementJob(NodeId lost, NodeId replacement, Runnable done, Runnable refused) {
            this.lost = lost;
            this.replacement = replacement;
            this.done = done;
            this.refused = refused;
        }

        void request() {
            requests++;
            admin.submit(
                    TableId.SYSTEM,
                    ShardId.NONE,
                    new AdminOperation.ReplaceNode(lost, replacement),
                    result -> {
                        admin.countChange(result.isPresent());
                        if (result.isPresent()) requests = 0;
                        poll(result.isPresent() ? POLLS_PER_REQUEST : 0);
                    });
        }

        /// `patience`: how many more polls to make before the job is requested again.
        private void poll(int patience) {
            admin.readCatalog(read -> {
                if (read && !admin.catalog().containsNode(lost)) finish(done);
                else if (requests >= MAX_REQUESTS) finish(refused);
                else if (patience > 0) admin.runLater(() -> poll(patience - 1));
                else admin.runLater(this::request);
            });
        }

        private void finish(Runnable next) {
            pending--;
            next.run();
        }
    }

    /// A replica that its own node replaces.
    private final class SelfReplacement {
        /// After this many reads of the catalog, half a second apart, the node is considered unable
        /// to do it.
        private static final int MAX_POLLS = 120;

        private final ActorAddress lost;
        private final Runnable done;
        private final Runnable failed;
        private int polls;

        SelfReplacement(ActorAddress lost, Runnable done, Runnable failed) {
            this.lost = lost;
            this.done = done;
            this.failed = failed;
        }

        void poll() {
            if (world.nodeOf(lost.node()).filter(node -> !runsAgain(node)).isEmpty()) {
                finish();
                return;
            }
            admin.readCatalog(read -> {
                if (read && admin.catalog().shard(lost.shard()).filter(this::contains).isEmpty()) {
                    finish();
                    return;
                }
                if (++polls == MAX_POLLS) failed.run();
                admin.runLater(this::poll);
            });
        }

        /// With a state that it has fetched.
        private boolean runsAgain(SimNode node) {
            return polls > 0
                    && node.status().stream()
                            .flatMap(status -> status.replicas().stream())
                            .anyMatch(replica ->
                                    replica.address().equals(lost) && replica.failure().isEmpty());
        }

        private boolean contains(ShardDescriptor row) {
            return row.configuration().contains(lost.replica());
        }

        private void finish() {
            pending--;
            done.run();
        }
    }

    /// A replica that this client replaces by membership changes.
    private final class ManualReplacement {
        /// After this many consecutive refusals another new replica is tried: a node may be unable
        /// to tell a replica's id from one that it has lost. That one gets twice as many, since a
        /// slow snapshot looks the same.
        private static final int TRIES_OF_FIRST_REPLICA = 3;

        /// After this many refusals in total the node is considered unusable.
        private static final int MAX_REFUSALS = 7;

        private final ShardId shard;
        private final ReplicaId lost;
        private final NodeId targetNode;
        private final Runnable done;
        private final Runnable failed;
        private int triesPerReplica = TRIES_OF_FIRST_REPLICA;
        private int consecutiveRefusals;
        private int totalRefusals;
        private boolean learner;

        ManualReplacement(
                ShardId shard, ReplicaId lost, NodeId targetNode, Runnable done, Runnable failed) {
            this.shard = shard;
            this.lost = lost;
            this.targetNode = targetNode;
            this.done = done;
            this.failed = failed;
        }

        void step() {
            if (world.nodeOf(targetNode).isEmpty()) {
                finish();
                return;
            }
            admin.readCatalog(read -> {
                Optional<ShardDescriptor> now = admin.catalog().shard(shard);
                if (!read) admin.runLater(this::step);
                else if (now.isEmpty()) finish(); // its table was dropped
                else step(now.get());
            });
        }

        private void finish() {
            pending--;
            done.run();
        }

        private void step(ShardDescriptor now) {
            List<MemberChange> missing = missingChanges(now);
            if (missing.isEmpty()) {
                finish();
                return;
            }
            admin.changeMembers(
                    now,
                    missing,
                    changed -> {
                        if (changed && consecutiveRefusals >= triesPerReplica) triesPerReplica *= 2;
                        consecutiveRefusals = changed ? 0 : consecutiveRefusals + 1;
                        if (!changed && ++totalRefusals == MAX_REFUSALS) failed.run();
                        admin.runLater(this::step);
                    });
        }

        /// The changes that are still needed; empty if none. A learner left by an earlier attempt
        /// is promoted.
        private List<MemberChange> missingChanges(ShardDescriptor now) {
            if (!admin.catalog().has(now.table(), Trait.LEADER_CHANGES_MEMBERS))
                return missingQuorumChanges(now);
            learner |= now.configuration().learners().contains(lost);
            boolean gone = !now.configuration().contains(lost);
            if (learner && gone) return List.of();
            Optional<ReplicaId> there = now.replicaOn(targetNode);
            boolean voter = there.isPresent() && now.configuration().isVoter(there.get());
            if (gone && voter) return List.of();
            MemberChange remove = new MemberChange.Remove(lost);
            if (learner) return List.of(remove);
            if (there.isPresent() && !voter && consecutiveRefusals >= triesPerReplica)
                return List.of(new MemberChange.Remove(there.get()));
            MemberChange add =
                    new MemberChange.AddVoter(
                            new Member(there.orElseGet(admin::newReplicaId), targetNode));
            return gone ? List.of(add) : List.of(add, remove);
        }

        /// The number of voters of such a shard is constant: a change adds one and gives one up.
        private List<MemberChange> missingQuorumChanges(ShardDescriptor now) {
            if (!now.configuration().contains(lost)) return List.of();
            MemberChange giveUp = new MemberChange.RemoveLost(lost);
            if (!now.configuration().voters().contains(lost)) return List.of(giveUp);
            NodeId to = now.holdsRowsOn(targetNode) ? otherNode(now) : targetNode;
            return List.of(new MemberChange.AddVoter(new Member(admin.newReplicaId(), to)), giveUp);
        }

        /// A node without a replica of the shard, for the case that a move has put one on the
        /// target node.
        private NodeId otherNode(ShardDescriptor now) {
            return world.nodes().stream()
                    .map(SimNode::id)
                    .filter(node -> admin.catalog().containsNode(node) && !now.holdsRowsOn(node))
                    .findFirst()
                    .orElse(targetNode);
        }
    }
}
