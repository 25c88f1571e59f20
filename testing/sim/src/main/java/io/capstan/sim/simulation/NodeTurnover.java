package io.capstan.sim.simulation;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.shard.Configuration;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.NodesPlan.Mark;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An operator who removes some nodes, starts new ones in their places, and creates a table with
/// enough replicas to make the system group grow; again and again. A run ends with all places in
/// use and the group at its full size, or else violates `liveness`.
///
/// Law: outside a joint change the group has one, three or five voters; after a removal, no more
/// than the remaining nodes call for.
final class NodeTurnover {

    private static final String WIDE_TABLE = "wide";

    private final ExternalWorkload.Run run;
    private final World world;
    private final ClusterAdmin admin;
    private final Randomness random;
    private final List<Integer> emptyPlaces = new ArrayList<>();
    private @Nullable SimNode leaving;
    private int removalsLeft;
    private int newNodes;
    private boolean stopped;
    private boolean done;

    NodeTurnover(ExternalWorkload.Run run, ClusterAdmin admin, Randomness random) {
        this.run = run;
        this.world = run.world();
        this.admin = admin;
        this.random = random;
    }

    void start() {
        removalsLeft = 1 + random.below(run.config().nodes() - 1);
        step();
    }

    /// Completes the removal that has begun, and grows the cluster a last time.
    void stop() {
        stopped = true;
        removalsLeft = 0;
    }

    boolean isDone() {
        return done;
    }

    /// Stated here again, so that the law does not rely on the code that it checks.
    private static int votersFor(int nodes) {
        return nodes >= 5 ? 5 : nodes >= 3 ? 3 : 1;
    }

    private void stepLater() {
        admin.runLater(this::step);
    }

    private void step() {
        admin.readCatalog(read -> {
            if (!read) {
                stepLater();
                return;
            }
            int voters = group().voters().size();
            if (voters % 2 == 0) report("the system group has " + voters + " voters");
            if (leaving != null || removalsLeft > 0) shrink();
            else grow();
        });
    }

    private Configuration group() {
        return admin.catalog().shard(ShardId.SYSTEM).orElseThrow().configuration();
    }

    private void shrink() {
        if (admin.catalog().table(WIDE_TABLE).isPresent()) {
            request(new AdminOperation.DropTable(WIDE_TABLE));
            return;
        }
        SimNode node = leaving == null ? chooseLeaving() : leaving;
        if (admin.catalog().containsNode(node.id()))
            request(new AdminOperation.RemoveNode(node.id()));
        else if (admin.catalog().shardsOn(node.id()).isEmpty()) removed(node);
        else stepLater();
    }

    private SimNode chooseLeaving() {
        SimNode node = random.pick(world.nodes().stream().filter(each -> !each.isWiped()).toList());
        removalsLeft--;
        node.expectRemoval();
        leaving = node;
        return node;
    }

    private void removed(SimNode node) {
        node.wipe();
        emptyPlaces.add(node.place());
        leaving = null;
        int nodes = admin.catalog().nodes().size();
        int voters = group().voters().size();
        if (voters > votersFor(nodes)) report(nodes + " nodes are left with " + voters + " voters");
        if (nodes == 2) run.marks().accept(Mark.SHRUNK_TO_ONE_VOTER);
        if (nodes == 4) run.marks().accept(Mark.SHRUNK_TO_THREE_VOTERS);
        stepLater();
    }

    private void grow() {
        emptyPlaces.forEach(this::startNode);
        emptyPlaces.clear();
        int voters = votersFor(run.config().nodes());
        if (admin.catalog().nodes().size() < run.config().nodes()) stepLater();
        else if (admin.catalog().table(WIDE_TABLE).isEmpty())
            request(
                    new AdminOperation.CreateTable(
                            WIDE_TABLE, new TableSpec(WIDE_TABLE, 1, voters).policy()));
        else if (group().isJoint() || group().voters().size() != voters) stepLater();
        else grown(voters);
    }

    private void startNode(int place) {
        List<NodeId> founders = world.initialCluster().systemNodes();
        if (founders.stream().noneMatch(admin.catalog()::containsNode))
            run.marks().accept(Mark.JOINED_WITHOUT_FOUNDERS);
        NodeId contact = random.pick(admin.catalog().nodes());
        world.startNode(
                place,
                "n" + place + "-" + ++newNodes,
                List.of(world.nodeOf(contact).orElseThrow()));
    }

    private void grown(int voters) {
        run.marks().accept(voters == 5 ? Mark.GROWN_TO_FIVE_VOTERS : Mark.GROWN_TO_THREE_VOTERS);
        if (stopped) done = true;
        else start();
    }

    /// Whatever the outcome is, the next step looks at the catalog again.
    private void request(AdminOperation operation) {
        admin.submit(TableId.SYSTEM, ShardId.NONE, operation, _ -> stepLater());
    }

    private void report(String what) {
        run.violations().report(ViolationCollector.SYSTEM_GROUP, what + ": " + group());
    }
}
