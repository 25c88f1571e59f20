package io.capstan.node.control.job;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Transfers the leadership of a shard to its voter on another node.
public final class LeaderJob implements JobKind {
    public static final String KIND = "leader";

    /// Each attempt holds up the shard's writes for a moment. After so many the job fails.
    private static final int MAX_ATTEMPTS = 3;

    public static NewJob of(Catalog catalog, ShardDescriptor shard, NodeId to, boolean automatic) {
        return new NewJob(
                KIND,
                "make "
                        + catalog.nameOf(to)
                        + " the leader of "
                        + Jobs.nameOf(catalog, shard.shard()),
                List.of(shard.shard()),
                Bytes.ofLong(to.value()),
                automatic);
    }

    public static NodeId to(Job job) {
        return new NodeId(job.data().longAt(0));
    }

    /// Why this node cannot lead the shard; empty if it can.
    public static Optional<String> obstacle(
            Catalog catalog, ShardDescriptor shard, NodeId to, Predicate<NodeId> answers) {
        String name = Jobs.nameOf(catalog, shard.shard());
        String target = "node " + catalog.nameOf(to);
        if (catalog.lacks(shard, Trait.LEADER_TRANSFER))
            return Optional.of(
                    name
                            + (catalog.lacks(shard, Trait.LEADER)
                                    ? " has no leader"
                                    : " cannot be given a leader")
                            + ": its table has replication="
                            + catalog.table(shard.table()).orElseThrow().policy().replication());
        if (!NodeStates.hasVoter(shard, to))
            return Optional.of(target + " has no voter of " + name + "; see capstan shard list");
        return answers.test(to)
                ? Optional.empty()
                : Optional.of(target + " is not alive; start it, or choose another node");
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public JobStep next(Job job, JobContext context) {
        ShardDescriptor shard = context.catalog().shard(job.shards().getFirst()).orElse(null);
        if (shard == null) return JobStep.save(job.failed("the table was dropped"));
        if (context.lastOutcome().filter(last -> showsSuccess(last, shard, to(job))).isPresent())
            return JobStep.save(job.finished());
        Optional<String> obstacle =
                obstacle(context.catalog(), shard, to(job), node -> !context.isDead(node));
        if (obstacle.isPresent()) return JobStep.save(job.failed(obstacle.get()));
        if (context.failures() >= MAX_ATTEMPTS)
            return JobStep.save(
                    job.failed(
                            "node "
                                    + context.catalog().nameOf(to(job))
                                    + " did not take over; its replica may be behind, or its disk full"));
        return new JobStep.Call(
                shard,
                new AdminOperation.TransferLeadership(shard.replicaOn(to(job)).orElseThrow()));
    }

    private static boolean showsSuccess(NodeOutcome outcome, ShardDescriptor shard, NodeId to) {
        if (!(outcome instanceof Refusal refusal)) return outcome instanceof Outcome.Done;
        return refusal.reason() == Refusal.Reason.ALREADY_LEADER
                && shard.replicaOn(to)
                        .filter(target -> target.toString().equals(refusal.subject()))
                        .isPresent();
    }
}
