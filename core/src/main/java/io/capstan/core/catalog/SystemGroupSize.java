package io.capstan.core.catalog;

import java.util.List;

/// How many voters the system group has: one, three with three or four nodes, and five from five
/// nodes on. An even number would survive no more failures than the odd one below it.
public final class SystemGroupSize {

    /// The sizes at which the group rests.
    public static final List<Integer> DESCENDING = List.of(5, 3, 1);

    private SystemGroupSize() {}

    public static int forNodes(int nodes) {
        return DESCENDING.stream().filter(size -> size <= nodes).findFirst().orElse(1);
    }
}
