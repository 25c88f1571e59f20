package io.capstan.verify.tour;

import io.capstan.verify.plan.LinkDirection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The two sides of a partition: one isolated node, and all others.
record PartitionSides(int nodes, int isolated) {
    /// The names of the others: `n1 and n3`, or `n1, n2 and n4`.
    String majorityNames() {
        return majorityNodes()
                .mapToObj(n -> "n" + n)
                .collect(Collectors.joining(", "))
                .replaceFirst(", (n\\d+)$", " and $1");
    }

    String isolatedName() {
        return "n" + isolated;
    }

    /// The number of one of the others.
    int majorityNode() {
        return majorityNodes().findFirst().orElseThrow();
    }

    private IntStream majorityNodes() {
        return IntStream.rangeClosed(1, nodes).filter(n -> n != isolated);
    }

    /// The link directions to cut, both ways.
    List<LinkDirection> cuts() {
        List<LinkDirection> cuts = new ArrayList<>();
        majorityNodes()
                .forEach(n ->
                        cuts.addAll(
                                List.of(
                                        new LinkDirection(n, isolated),
                                        new LinkDirection(isolated, n))));
        return cuts;
    }
}
