package io.capstan.node.control.job;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Recreates the replicas of a node that has been dead for `node.replace_after`. These are ordinary
/// moves, and the node stays a member: if it returns, it finds in the catalog which of its replicas
/// have successors, closes them, and can get new ones.
///
/// Invariants
/// 1. A replica moves only if the live ones have every acknowledged write ([HandOver]). The others
///    stay, and the job asks for a decision.
/// 2. No move begins while more than a third of the nodes are silent. The network is then a
///    likelier cause than the nodes, and the rest of the cluster may have no room for so much.
public final class HealJob implements JobKind, JobSource {
    public static final String KIND = "heal";

    /// A node that has just started considers all others alive. Only after this time does that show
    /// that the dead one has returned.
    private static final Duration RETURNED_AFTER = Duration.ofSeconds(10);

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public boolean isOn(Catalog catalog) {
        return ClusterSettings.of(catalog.rows()).healing();
    }

    @Override
    public List<NewJob> propose(JobContext context) {
        return context.catalog().nodes().stream()
                .filter(node -> context.isDead(node.id()) && isDue(node.id(), context))
                .map(node ->
                        new NewJob(
                                KIND,
                                "recreate the replicas of dead node " + node.name(),
                                List.of(),
                                Bytes.ofLong(node.id().value()),
                                true))
                .toList();
    }

    /// Cancelling the job gives the node the same time again.
    private static boolean isDue(NodeId node, JobContext context) {
        Catalog catalog = context.catalog();
        Duration wait = ClusterSettings.of(catalog.rows()).replaceAfter();
        return context.nodes().deadFor(node).compareTo(wait) >= 0
                && !NodeStates.isLeaving(catalog, node)
                && !isHealed(catalog, node)
                && Jobs.ofKind(catalog, KIND).stream()
                        .filter(job -> node(job).equals(node))
                        .allMatch(job ->
                                job.hasEnded() && context.sinceUpdate(job).compareTo(wait) >= 0);
    }

    @Override
    public JobStep next(Job job, JobContext context) {
        Catalog catalog = context.catalog();
        NodeId node = node(job);
        List<ShardDescriptor> left = shardsToHeal(catalog, node);
        if (left.isEmpty()) return JobStep.save(job.finished());
        Optional<String> needless = whyNeedless(node, context);
        if (needless.isPresent()) return JobStep.save(job.cancelled().withDetail(needless.get()));
        if (!context.isDead(node)) return new JobStep.Wait("");
        String name = catalog.nameOf(node);
        var moves = new MovesOffNode(context, node, left);
        Optional<String> outage = outage(context);
        if (outage.isPresent())
            return new JobStep.Wait(
                    JobNote.blocked(outage.get() + "; " + wayOutOfOutage(moves, name)));
        return moves.step(
                job,
                left.size(),
                why ->
                        why.decision(name)
                                .map(JobNote::blocked)
                                .orElse(JobNote.of("waiting: " + why.text())));
    }

    private Optional<String> whyNeedless(NodeId node, JobContext context) {
        if (NodeStates.isLeaving(context.catalog(), node))
            return Optional.of("the node is being removed instead");
        if (!isOn(context.catalog())) return Optional.of("healing was switched off");
        boolean returned =
                context.isAlive(node)
                        && context.nodes().aliveFor(node).compareTo(RETURNED_AFTER) >= 0;
        return returned || context.nodes().leadsSystemGroup(node)
                ? Optional.of("the node has returned")
                : Optional.empty();
    }

    /// A silent node that holds nothing, because it was drained or healed, does not count.
    private static Optional<String> outage(JobContext context) {
        Catalog catalog = context.catalog();
        long alive = catalog.nodes().stream().filter(node -> context.isAlive(node.id())).count();
        long silent =
                catalog.nodes().stream()
                        .filter(node ->
                                !context.isAlive(node.id()) && !isHealed(catalog, node.id()))
                        .count();
        if (3 * silent <= alive + silent) return Optional.empty();
        return Optional.of(
                silent
                        + " of "
                        + (alive + silent)
                        + " nodes are silent, which may be the network's fault");
    }

    /// A removal would be refused without a node that takes the replicas, and would never end
    /// without a majority.
    private static String wayOutOfOutage(MovesOffNode moves, String name) {
        return moves.obstacle()
                .filter(why ->
                        why.cause() == Obstacle.Cause.NO_MAJORITY
                                || why.cause() == Obstacle.Cause.NO_NODE)
                .flatMap(why -> why.decision(name))
                .orElse(
                        "start or reconnect them, or if "
                                + name
                                + " is lost for good: capstan node remove "
                                + name);
    }

    /// Whether the node holds nothing that would have to be recreated elsewhere.
    public static boolean isHealed(Catalog catalog, NodeId node) {
        return shardsToHeal(catalog, node).isEmpty();
    }

    /// In a cluster of five, the system group keeps a dead voter: no node could take its place, and
    /// the other four survive a further failure as three would.
    private static List<ShardDescriptor> shardsToHeal(Catalog catalog, NodeId node) {
        return NodeStates.shardsOn(catalog, node).stream()
                .filter(shard -> !NodeStates.shrinksWithout(catalog, shard, node))
                .toList();
    }

    private static NodeId node(Job job) {
        return new NodeId(job.data().longAt(0));
    }
}
