package io.capstan.placement.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.shard.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RepairsTest {
    private static final TableEntry TABLE =
            new TableEntry(new TableId(2), "t", TablePolicy.DEFAULT);
    private static final BalanceOptions OPTIONS =
            new BalanceOptions(1L << 30, 1_000, 10_000, Duration.ofMinutes(1));

    private final SortedMap<NodeId, Locality> localities = new TreeMap<>();
    private final List<List<NodeId>> shards = new ArrayList<>();

    /// 24 shards on the first three nodes. There is one node for each region in the text.
    private void start(String regions) {
        for (String region : regions.split(" ", -1))
            localities.put(new NodeId(localities.size() + 1), new Locality(region, ""));
        for (int i = 0; i < 24; i++)
            shards.add(new ArrayList<>(localities.keySet().stream().limit(3).toList()));
    }

    private Plan plan(int round) {
        List<NodeView> nodes =
                localities.keySet().stream()
                        .map(id ->
                                new NodeView(
                                        id,
                                        id.toString(),
                                        NodeView.State.READY,
                                        1L << 40,
                                        1L << 40))
                        .toList();
        Planner planner = new Planner(nodes, new Localities(localities), OPTIONS);
        planner.beginTable(TABLE, shards.size());
        for (int i = 0; i < shards.size(); i++)
            planner.add(
                    new ShardView(
                            new ShardId(i + 2),
                            TABLE,
                            KeyRange.ALL,
                            List.copyOf(shards.get(i)),
                            NodeId.NONE,
                            ShardView.Usage.of(0, 0),
                            false,
                            List.of(),
                            List.of(),
                            false,
                            Optional.empty()));
        return planner.plan(new Plan.Limits(4, 0, 0), round);
    }

    /// Returns the number of replicas on each node.
    private List<Long> settle() {
        for (int round = 0; !plan(round).steps().isEmpty(); round++) {
            assertThat(round).isLessThan(100);
            for (Step step : plan(round).steps())
                if (step instanceof Step.MoveReplica move)
                    Collections.replaceAll(
                            shards.get((int) move.shard().id().value() - 2),
                            move.from(),
                            move.to());
        }
        return localities.keySet().stream()
                .map(node -> shards.stream().filter(holders -> holders.contains(node)).count())
                .toList();
    }

    @Test
    void eachRegionGetsOneReplicaOfEveryShardHoweverFewNodesItHas() {
        start("eu eu eu us us asia");
        assertThat(settle()).containsExactly(8L, 8L, 8L, 12L, 12L, 24L);
    }

    @Test
    void nodesEvenOutWithinARegionThatIsAboveTheShare() {
        start("eu us asia eu us us us us asia asia asia asia");
        List<Long> replicas = settle();
        assertThat(List.of(replicas.get(0), replicas.get(3))).containsExactly(12L, 12L);
    }

    @Test
    void aNodeWithoutALocalityHoldsUpTheSpreadingAndIsNamed() {
        start("eu eu eu us asia");
        localities.put(new NodeId(3), Locality.NONE);
        assertThat(plan(0).steps()).noneMatch(step -> step.reason().contains("spread"));
        assertThat(plan(0).notes()).anyMatch(note -> note.endsWith("it is missing on n3"));
    }
}
