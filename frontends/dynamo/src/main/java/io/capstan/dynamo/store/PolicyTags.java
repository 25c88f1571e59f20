package io.capstan.dynamo.store;

import io.capstan.core.consistency.Trait;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.dynamo.table.Slots;
import io.capstan.dynamo.value.ApiException;
import io.capstan.node.Protocols;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The tags that choose how Capstan stores a new table: `capstan:slots`, and `capstan:OPTION` for
/// any option of `capstan table create`.
public final class PolicyTags {
    private static final String PREFIX = "capstan:";
    private static final String SLOTS = "slots";
    private static final int DEFAULT_SHARDS = 4;

    /// Options whose other values would lose rows, or break their order.
    private static final List<String> FIXED = List.of("partitioning", "ttl", "durability", "type");

    private PolicyTags() {}

    /// Slots are fixed, so without a tag a table gets enough to fill each of the present nodes
    /// twice.
    public static Slots slots(SortedMap<String, String> tags, int nodes) {
        String count = tags.get(PREFIX + SLOTS);
        if (count == null) return Slots.atLeast(2 * nodes);
        for (int bits = 0; bits <= Slots.MAX_BITS; bits++)
            if (count.equals(Integer.toString(1 << bits))) return new Slots(bits);
        throw ApiException.invalidParameter(
                "The tag capstan:slots must be a power of two from 1 to " + (1 << Slots.MAX_BITS));
    }

    /// The tags with the prefix, without it.
    public static SortedMap<String, String> among(SortedMap<String, String> tags) {
        SortedMap<String, String> options = new TreeMap<>();
        tags.forEach((key, value) -> {
            if (key.startsWith(PREFIX)) options.put(key.substring(PREFIX.length()), value);
        });
        return options;
    }

    public static SortedMap<String, String> options(SortedMap<String, String> tags) {
        SortedMap<String, String> options = among(tags);
        options.remove(SLOTS);
        for (String option : FIXED)
            if (options.containsKey(option))
                throw ApiException.unsupported("The tag " + PREFIX + option);
        if (!options.getOrDefault("conflict", "lww").equals("lww"))
            throw ApiException.unsupported("A capstan:conflict other than lww");
        if (needsConflictRule(options)) options.put("conflict", "lww");
        options.putIfAbsent(
                "shards", Integer.toString(Math.min(DEFAULT_SHARDS, slots(tags, 1).count())));
        options.put("partitioning", "prefix");
        if (defaultsToReadYourWrites(options)) options.put("consistency", "read_your_writes");
        return options;
    }

    private static boolean needsConflictRule(SortedMap<String, String> options) {
        return Protocols.REGISTRY.withOption("conflict").stream()
                .anyMatch(rules -> rules.name().equals(options.get("replication")));
    }

    /// Reads without `ConsistentRead` need no leader, unless a tag has chosen their level or a
    /// floor. Tables without isolation keep their protocol's default.
    private static boolean defaultsToReadYourWrites(SortedMap<String, String> options) {
        if (options.containsKey("consistency") || options.containsKey("consistency_floor"))
            return false;
        SortedMap<String, String> policy = new TreeMap<>(options);
        policy.keySet().removeAll(List.of(Placement.PLACES, Placement.LEADER_PREFERENCE));
        return Protocols.REGISTRY.parse(policy) instanceof PolicyCheck.Accepted accepted
                && accepted.policy().has(Trait.TRANSACTIONS);
    }
}
