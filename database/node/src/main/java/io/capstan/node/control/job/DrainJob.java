package io.capstan.node.control.job;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Empties a node that stays a member. The row `drained/<node>`, which is written with the job and
/// outlives it, keeps new replicas away. Cancelling the job deletes that row.
///
/// As a source it empties a drained node again that has got a replica all the same: from a change
/// that began before the drain, or from a node with an old catalog.
public final class DrainJob implements JobKind, JobSource {
    public static final String KIND = "drain";

    public static NewJob of(Catalog catalog, NodeId node, boolean automatic) {
        Bytes mark = JobKeys.drained(node);
        return new NewJob(
                        KIND,
                        "drain node " + catalog.nameOf(node),
                        List.of(),
                        Bytes.ofLong(node.value()),
                        automatic)
                .and(
                        List.of(
                                SystemTableRequests.unchanged(catalog, mark),
                                new Condition.Exists(CatalogKeys.node(node))),
                        List.of(new Mutation.Put(mark, Bytes.EMPTY)));
    }

    /// The unfinished job that drains this node.
    public static Optional<Job> on(Catalog catalog, NodeId node) {
        return Jobs.unfinished(catalog).stream()
                .filter(job -> job.kind().equals(KIND) && node(job).equals(node))
                .findFirst();
    }

    /// Why the node's replicas have no place to go; empty if they have.
    public static Optional<String> obstacle(Catalog catalog, NodeId node, Predicate<NodeId> alive) {
        List<NodeId> others =
                catalog.nodes().stream()
                        .map(NodeEntry::id)
                        .filter(other ->
                                !other.equals(node) && NodeStates.takesReplicas(catalog, other))
                        .toList();
        return NodeStates.shardsOn(catalog, node).stream()
                .filter(shard ->
                        NodeStates.hasVoter(shard, node)
                                && !NodeStates.shrinksWithout(catalog, shard, node))
                .filter(shard ->
                        others.size() < shard.configuration().voters().size()
                                || others.stream()
                                        .filter(alive)
                                        .allMatch(other -> NodeStates.hasVoter(shard, other)))
                .reduce((_, later) -> later)
                .map(shard ->
                        "no other live node can take the replica of table '"
                                + Jobs.tableName(catalog, shard)
                                + "' from "
                                + catalog.nameOf(node)
                                + "; start a new node first");
    }

    private static NodeId node(Job job) {
        return new NodeId(job.data().longAt(0));
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public JobStep next(Job job, JobContext context) {
        Catalog catalog = context.catalog();
        NodeId node = node(job);
        if (NodeStates.isLeaving(catalog, node))
            return JobStep.save(job.cancelled().withDetail("the node is being removed instead"));
        if (!NodeStates.isDrained(catalog, node)) return JobStep.save(job.cancelled());
        List<ShardDescriptor> left = NodeStates.shardsOn(catalog, node);
        if (left.isEmpty() && MoveJob.towards(catalog, node).isEmpty())
            return JobStep.save(job.finished());
        var moves =
                new MovesOffNode(
                        context,
                        node,
                        left.stream()
                                .filter(shard -> !NodeStates.shrinksWithout(catalog, shard, node))
                                .toList());
        return moves.step(job, left.size(), why -> JobNote.of("waiting: " + why.text()));
    }

    /// The moves that have begun finish by themselves.
    @Override
    public JobStep undo(Job job, JobContext context) {
        return new JobStep.Write(
                job.cancelled(),
                List.of(),
                List.of(new Mutation.Delete(JobKeys.drained(node(job)))));
    }

    @Override
    public boolean isOn(Catalog catalog) {
        return !refilled(catalog).isEmpty();
    }

    @Override
    public List<NewJob> propose(JobContext context) {
        return refilled(context.catalog()).stream()
                .map(node -> of(context.catalog(), node, true))
                .toList();
    }

    private static List<NodeId> refilled(Catalog catalog) {
        return NodeStates.drained(catalog).stream()
                .filter(node -> !NodeStates.isLeaving(catalog, node) && on(catalog, node).isEmpty())
                .filter(node -> !NodeStates.shardsOn(catalog, node).isEmpty())
                .toList();
    }
}
