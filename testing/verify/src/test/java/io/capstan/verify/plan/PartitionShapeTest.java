package io.capstan.verify.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The link directions that each shape cuts.
class PartitionShapeTest {
    private static final List<Integer> FIVE = List.of(3, 1, 4, 2, 5);

    private static String cuts(PartitionShape shape, List<Integer> order) {
        return String.join(
                " ", shape.cuts(order).stream().map(LinkDirection::toString).sorted().toList());
    }

    @Test
    void isolationIsMutual() {
        assertThat(cuts(PartitionShape.ISOLATE, List.of(2, 1, 3)))
                .isEqualTo("n1→n2 n2→n1 n2→n3 n3→n2");
    }

    @Test
    void halvesAreAMinorityWithTheFirstNodeAndAMajority() {
        List<LinkDirection> cuts = PartitionShape.HALVES.cuts(FIVE);
        assertThat(cuts).hasSize(12).contains(new LinkDirection(3, 4), new LinkDirection(5, 1));
        assertThat(cuts).doesNotContain(new LinkDirection(3, 1), new LinkDirection(4, 5));
    }

    @Test
    void acrossTheBridgeEverybodyHearsTheFirstNode() {
        List<LinkDirection> cuts = PartitionShape.BRIDGE.cuts(FIVE);
        assertThat(cuts).allMatch(c -> c.from() != 3 && c.to() != 3).hasSize(8);
    }

    @Test
    void inTheRingEachHearsItsNeighbours() {
        List<LinkDirection> cuts = PartitionShape.RING.cuts(FIVE);
        assertThat(cuts)
                .hasSize(10)
                .doesNotContain(new LinkDirection(3, 1), new LinkDirection(3, 5));
        assertThat(cuts(PartitionShape.RING, List.of(1, 2, 3))).isEqualTo("n1→n3 n2→n1 n3→n2");
    }

    @Test
    void muteAndDeafAreOneWay() {
        assertThat(cuts(PartitionShape.MUTE, List.of(2, 1, 3))).isEqualTo("n2→n1 n2→n3");
        assertThat(cuts(PartitionShape.DEAF, List.of(2, 1, 3))).isEqualTo("n1→n2 n3→n2");
    }

    @ParameterizedTest
    @EnumSource(PartitionShape.class)
    void everyShapeCutsSomethingButNeverEverythingOfThreeOrMore(PartitionShape shape) {
        for (int n = 2; n <= 9; n++) {
            List<Integer> order = java.util.stream.IntStream.rangeClosed(1, n).boxed().toList();
            List<LinkDirection> cuts = shape.cuts(order);
            assertThat(cuts).isNotEmpty().doesNotHaveDuplicates();
            assertThat(cuts).allMatch(c -> c.from() != c.to());
            if (n > 2) assertThat(cuts).hasSizeLessThan(n * (n - 1));
        }
    }

    @Test
    void theLeaderComesFirstIfRequested() {
        FaultTargets wanted = new FaultTargets(List.of(1, 2, 3), true, 1);
        assertThat(wanted.select(OptionalInt.of(3))).containsExactly(3);
        assertThat(wanted.select(OptionalInt.empty())).containsExactly(1);
        assertThat(new FaultTargets(List.of(1, 2, 3), false, 2).select(OptionalInt.of(3)))
                .containsExactly(1, 2);
    }
}
