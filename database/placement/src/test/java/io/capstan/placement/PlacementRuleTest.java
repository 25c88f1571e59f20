package io.capstan.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.locality.Placement;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlacementRuleTest {
    /// Nodes 1, 2, … in these `region/zone`s.
    private static Localities localities(String text) {
        SortedMap<NodeId, Locality> byNode = new TreeMap<>();
        for (String each : text.split(" ", -1))
            byNode.put(
                    new NodeId(byNode.size() + 1),
                    new Locality(each.split("/", 2)[0], each.split("/", 2)[1]));
        return new Localities(byNode);
    }

    private static List<Long> choose(PlacementRule rule, int nodes, int count) {
        List<NodeId> all = IntStream.rangeClosed(1, nodes).mapToObj(NodeId::new).toList();
        return rule.choose(List.of(), all, count).stream().map(NodeId::value).sorted().toList();
    }

    @Test
    void withoutLocalitiesTheFirstNodesAreChosen() {
        assertThat(choose(PlacementRule.NONE, 5, 3)).containsExactly(1L, 2L, 3L);
    }

    @Test
    void replicasSpreadOverRegionsFirstAndThenOverZones() {
        var rule =
                new PlacementRule(
                        localities("eu/a eu/a eu/b eu/c us/a us/a asia/a"), Placement.NONE);
        assertThat(choose(rule, 7, 3)).containsExactly(1L, 5L, 7L);
        assertThat(choose(rule, 7, 5)).hasSize(5).contains(5L, 6L, 7L).containsAnyOf(3L, 4L);
    }

    @Test
    void oneReplicaIsWhereTheLeaderShouldBe() {
        var rule =
                new PlacementRule(
                        localities("a/a b/a c/a d/a"),
                        new Placement(List.of(), new Locality("d", "")));
        assertThat(choose(rule, 4, 3)).containsExactly(1L, 2L, 4L);
    }

    @Test
    void aNodeWithoutALocalityAddsNoSpread() {
        var rule = new PlacementRule(localities("/ eu/a eu/b eu/c"), Placement.NONE);
        assertThat(choose(rule, 4, 3)).containsExactly(2L, 3L, 4L);
    }
}
