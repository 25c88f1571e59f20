package io.capstan.placement.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Shards of one table that commit together, on three nodes with the numbers 0 to 2.
class LeaderGroupsTest {
    private final List<NodeView> nodes = new ModelCluster(3, 1).nodes;
    private final List<NodeId> ids = nodes.stream().map(NodeView::id).toList();
    private NodeId coordinator = NodeId.NONE;
    private List<NodeId> pinned = List.of();

    @Test
    void leadersGoToTheNodeThatLeadsMost() {
        assertThat(newLeaders(0.1, 0, 1, 1, 2)).containsExactly(1, 1);
    }

    @Test
    void theirCoordinatorComesFirst() {
        coordinator = ids.get(2);
        assertThat(newLeaders(0.1, 0, 1, 1, 2)).containsExactly(2, 2, 2);
    }

    @Test
    void aRatherBusyNodeNeitherGetsNorLosesThem() {
        assertThat(newLeaders(0.75, 1, 1, 1, 1, 1, 2)).isEmpty();
    }

    @Test
    void aNodeWithoutTimeLeftLosesThem() {
        assertThat(newLeaders(0.9, 1, 1, 1)).containsExactlyInAnyOrder(0, 2);
    }

    @Test
    void aRecentChoiceOfLeaderStays() {
        pinned = List.of(ids.get(2));
        assertThat(newLeaders(0.1, 1, 1, 2)).isEmpty();
    }

    private List<Integer> newLeaders(double busyShare, int... leaders) {
        var table = new TableEntry(new TableId(2), "t", TablePolicy.DEFAULT);
        var planner =
                new Planner(nodes, new BalanceOptions(1 << 28, 2_500, 100, Duration.ofMinutes(1)));
        ids.forEach(node -> planner.setBusyShare(node, busyShare));
        planner.beginTable(table, leaders.length);
        for (int i = 0; i < leaders.length; i++)
            planner.addToGroup(
                    new ShardView(
                            new ShardId(2 + i),
                            table,
                            KeyRange.ALL,
                            ids,
                            ids.get(leaders[i]),
                            ShardView.Usage.of(0, 100),
                            false,
                            List.of(),
                            pinned,
                            false,
                            Optional.empty()),
                    coordinator);
        return planner.plan(new Plan.Limits(0, 8, 0), 0).steps().stream()
                .map(step -> ids.indexOf(((Step.TransferLeader) step).to()))
                .toList();
    }
}
