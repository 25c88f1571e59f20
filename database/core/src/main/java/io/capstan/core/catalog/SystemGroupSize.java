package io.capstan.core.catalog;

import io.capstan.core.id.ShardId;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// How many voters the system group has: one, three with three or four nodes, and five from five
/// nodes on. An even number would survive no more failures than the odd one below it.
public final class SystemGroupSize {

    /// The sizes at which the group rests.
    public static final List<Integer> DESCENDING = List.of(5, 3, 1);

    private SystemGroupSize() {}

    /// The voters of the system group among these shards; during a change, the smaller number.
    public static int of(List<ShardDescriptor> shards) {
        return shards.stream()
                .filter(shard -> shard.shard().equals(ShardId.SYSTEM))
                .map(ShardDescriptor::configuration)
                .flatMap(members -> Stream.of(members.voters(), members.outgoing()))
                .mapToInt(Set::size)
                .filter(size -> size > 0)
                .min()
                .orElse(1);
    }

    public static int forNodes(int nodes) {
        return DESCENDING.stream().filter(size -> size <= nodes).findFirst().orElse(1);
    }
}
