package io.capstan.verify.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// How a partition divides the nodes. The order of the nodes decides their roles: the first node is
/// the isolated one, the bridge, or in the minority.
public enum PartitionShape {
    /// The first node and the rest cannot reach each other.
    ISOLATE,
    /// A minority, which includes the first node, and a majority cannot reach each other.
    HALVES,
    /// Two halves that are connected only through the first node.
    BRIDGE,
    /// The nodes form a ring; each hears only its neighbours. With three nodes, where all are
    /// neighbours, each hears only the one before it; with two, only the second hears the other.
    RING,
    /// No node hears the first one; it hears all others.
    MUTE,
    /// The first node hears no other; all others hear it.
    DEAF;

    private static final int FEWEST_WITH_DISTANCE = 4;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// The directions to cut among the nodes in this order, at least two.
    public List<LinkDirection> cuts(List<Integer> order) {
        List<Integer> first = order.subList(0, 1);
        List<Integer> rest = order.subList(1, order.size());
        return switch (this) {
            case ISOLATE -> apart(first, rest);
            case HALVES -> {
                int minority = Math.max(1, (order.size() - 1) / 2);
                yield apart(order.subList(0, minority), order.subList(minority, order.size()));
            }
            case BRIDGE -> {
                int half = (rest.size() + 1) / 2;
                yield rest.size() < 2
                        ? apart(first, rest)
                        : apart(rest.subList(0, half), rest.subList(half, rest.size()));
            }
            case RING -> order.size() < 3 ? towards(first, rest) : ring(order);
            case MUTE -> towards(first, rest);
            case DEAF -> towards(rest, first);
        };
    }

    /// Both directions between two groups of nodes.
    public static List<LinkDirection> apart(List<Integer> one, List<Integer> other) {
        List<LinkDirection> cuts = new ArrayList<>(towards(one, other));
        cuts.addAll(towards(other, one));
        return cuts;
    }

    private static List<LinkDirection> towards(List<Integer> from, List<Integer> to) {
        List<LinkDirection> cuts = new ArrayList<>();
        for (int a : from) for (int b : to) cuts.add(new LinkDirection(a, b));
        return cuts;
    }

    private static List<LinkDirection> ring(List<Integer> order) {
        int n = order.size();
        List<LinkDirection> cuts = new ArrayList<>();
        for (int i = 0; i < n; i++) {
            for (int j = 0; j < n; j++) {
                int ahead = Math.floorMod(j - i, n);
                boolean heard =
                        n < FEWEST_WITH_DISTANCE ? ahead == 1 : ahead == 1 || ahead == n - 1;
                if (i != j && !heard) cuts.add(new LinkDirection(order.get(i), order.get(j)));
            }
        }
        return cuts;
    }
}
