package io.capstan.sim.simulation;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.AdminOperation;
import io.capstan.node.Protocols;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// Alters the tables of a run to other options and back, as often as the faults allow. A change
/// that has begun must end once the faults have.
final class TableAlterations {
    private final World world;
    private final ClusterAdmin admin;
    private final Map<String, String> options;
    private final SortedSet<String> unfinished = new TreeSet<>();
    private boolean stopped;

    TableAlterations(World world, ClusterAdmin admin, Map<String, String> options) {
        this.world = world;
        this.admin = admin;
        this.options = options;
    }

    boolean areWanted() {
        return !options.isEmpty();
    }

    /// Leaves out tables that cannot have the options.
    void start(List<TableSpec> tables) {
        if (!areWanted()) return;
        for (TableSpec table : tables)
            if (Protocols.REGISTRY.alter(table.policy(), options)
                    instanceof PolicyCheck.Accepted other) {
                unfinished.add(table.name());
                advanceLater(table, other.policy());
            }
    }

    void stop() {
        stopped = true;
    }

    boolean areDone() {
        return unfinished.isEmpty();
    }

    private void advanceLater(TableSpec table, TablePolicy other) {
        admin.runLater(() ->
                admin.readCatalog(read -> {
                    if (read) advance(table, other);
                    else advanceLater(table, other);
                }));
    }

    private void advance(TableSpec table, TablePolicy other) {
        Optional<PolicyChange> last = admin.catalog().policyChange(table.name());
        removeLostNodes();
        if (last.filter(PolicyChange::isRunning).isPresent()) {
            advanceLater(table, other);
        } else if (stopped) {
            unfinished.remove(table.name());
        } else {
            TablePolicy from = last.map(PolicyChange::to).orElse(table.policy());
            TablePolicy to = from.equals(other) ? table.policy() : other;
            admin.submit(
                    TableId.SYSTEM,
                    ShardId.NONE,
                    new AdminOperation.AlterTable(table.name(), from, to),
                    result -> {
                        admin.countChange(result.isPresent() && !from.equals(to));
                        if (result.isPresent())
                            world.logEvent(
                                    0,
                                    "alters "
                                            + table.name()
                                            + " to "
                                            + PolicyOptions.toOptions(to));
                        advanceLater(table, other);
                    });
        }
    }

    /// A change waits for a lost node until it is removed, also if its replicas were moved by hand.
    private void removeLostNodes() {
        for (NodeId node : admin.catalog().nodes())
            if (world.nodeOf(node).isEmpty() && admin.catalog().shardsOn(node).isEmpty())
                admin.submit(
                        TableId.SYSTEM, ShardId.NONE, new AdminOperation.RemoveNode(node), _ -> {});
    }

    @Override
    public String toString() {
        return unfinished.stream()
                        .flatMap(name -> admin.catalog().policyChange(name).stream())
                        .toList()
                + " "
                + admin.catalog().shards();
    }
}
