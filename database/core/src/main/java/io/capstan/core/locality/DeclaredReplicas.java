package io.capstan.core.locality;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.ShardDescriptor;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The replicas that were asked for a table, whatever the present nodes allow. Its policy says how
/// many it has, and the cluster brings the two together. A table without a declaration has what was
/// asked for.
///
/// | key in the system table | value |
/// | --- | --- |
/// | `growing/` table id in eight bytes | empty: [#DEFAULT] |
/// | the key of its [Placement], then `/replicas` | any other, as [#optionValue] |
///
/// @param byRegion positive counts that add up to `total`; empty if the replicas may be anywhere
@Internal
public record DeclaredReplicas(int total, SortedMap<String, Integer> byRegion, Origin origin) {
    public static final DeclaredReplicas DEFAULT =
            new DeclaredReplicas(TablePolicy.DEFAULT.replicas(), new TreeMap<>(), Origin.DEFAULT);
    public static final Bytes DEFAULT_PREFIX = Bytes.utf8("growing/");

    /// Its name among the options of a placement, in requests that create or place a table.
    public static final String OPTION = "declared_replicas";

    /// Stands for the nodes that name no region, as in Cassandra.
    public static final String UNNAMED_REGION = "datacenter1";

    private static final Bytes KEY_SUFFIX = Bytes.utf8("/replicas");
    private static final Pattern TOTAL = Pattern.compile("[1-9]\\d{0,8}");
    private static final String ALTERED = " altered";
    private static final Pattern REGION = Pattern.compile("([\\w.-]{1,64}):([1-9]\\d{0,5})");

    /// A declaration with more is refused.
    private static final int MAX_REGIONS = 32;

    public enum Origin {
        /// Nobody named a number. The table waits for the system group to have three voters, so
        /// that it does not come to need a node that is only tried out.
        DEFAULT,
        /// A schema or a request named it.
        REQUEST,
        /// An alteration of this one table replaced what its schema names.
        ALTERATION
    }

    public DeclaredReplicas {
        Invariant.check(total > 0, "%s replicas are declared", total);
        byRegion = Collections.unmodifiableSortedMap(new TreeMap<>(byRegion));
    }

    /// At least one.
    public static DeclaredReplicas of(int total) {
        return new DeclaredReplicas(Math.max(1, total), new TreeMap<>(), Origin.REQUEST);
    }

    /// One anywhere if all counts are zero.
    public static DeclaredReplicas of(Map<String, Integer> byRegion) {
        SortedMap<String, Integer> counts = new TreeMap<>(byRegion);
        counts.values().removeIf(count -> count == 0);
        int total = counts.values().stream().mapToInt(Integer::intValue).sum();
        return new DeclaredReplicas(Math.max(1, total), counts, Origin.REQUEST);
    }

    /// From rows of the system table.
    public static Optional<DeclaredReplicas> in(SortedMap<Bytes, Bytes> rows, TableId table) {
        Bytes row = rows.get(keyOfNamed(table));
        if (row != null) return parse(row.utf8());
        return rows.containsKey(DEFAULT.key(table)) ? Optional.of(DEFAULT) : Optional.empty();
    }

    /// Where a table's declaration may be.
    public static List<Bytes> keys(TableId table) {
        return List.of(DEFAULT.key(table), keyOfNamed(table));
    }

    private static Bytes keyOfNamed(TableId table) {
        return Placement.key(table).concat(KEY_SUFFIX);
    }

    public Bytes key(TableId table) {
        return origin == Origin.DEFAULT
                ? DEFAULT_PREFIX.concat(Bytes.ofLong(table.value()))
                : keyOfNamed(table);
    }

    public Bytes rowValue() {
        return origin == Origin.DEFAULT ? Bytes.EMPTY : Bytes.utf8(optionValue());
    }

    /// `default`, `3`, `2 altered`, or `eu:3,us:1`.
    public String optionValue() {
        if (origin == Origin.DEFAULT) return "default";
        String counts =
                byRegion.entrySet().stream()
                        .map(each -> each.getKey() + ":" + each.getValue())
                        .collect(Collectors.joining(","));
        return (counts.isEmpty() ? Integer.toString(total) : counts)
                + (origin == Origin.ALTERATION ? ALTERED : "");
    }

    /// Reads [#optionValue]; empty for other text.
    public static Optional<DeclaredReplicas> parse(String text) {
        if (text.equals(DEFAULT.optionValue())) return Optional.of(DEFAULT);
        if (!text.endsWith(ALTERED)) return parseCounts(text);
        return parseCounts(text.substring(0, text.length() - ALTERED.length()))
                .flatMap(counts -> counts.alteredTo(counts.total));
    }

    private static Optional<DeclaredReplicas> parseCounts(String text) {
        if (TOTAL.matcher(text).matches()) return Optional.of(of(Integer.parseInt(text)));
        SortedMap<String, Integer> counts = new TreeMap<>();
        for (String part : text.split(",", MAX_REGIONS)) {
            Matcher region = REGION.matcher(part);
            if (!region.matches()) return Optional.empty();
            counts.put(region.group(1), Integer.parseInt(region.group(2)));
        }
        return Optional.of(of(counts));
    }

    /// Empty if it has counts for several regions, which one number cannot replace.
    private Optional<DeclaredReplicas> alteredTo(int replicas) {
        if (byRegion.size() > 1) return Optional.empty();
        SortedMap<String, Integer> counts = new TreeMap<>(byRegion);
        counts.replaceAll((region, count) -> replicas);
        return Optional.of(new DeclaredReplicas(replicas, counts, Origin.ALTERATION));
    }

    /// What is declared once somebody has changed a table from `before` replicas to `chosen`.
    public Optional<DeclaredReplicas> afterChoice(int before, int chosen) {
        if (chosen == before) return Optional.of(this);
        if (origin == Origin.DEFAULT) return Optional.empty();
        return chosen == total ? Optional.of(this) : alteredTo(chosen);
    }

    public DeclaredReplicas anywhere() {
        return new DeclaredReplicas(total, new TreeMap<>(), origin);
    }

    public static String regionOf(Locality node) {
        return node.region().isEmpty() ? UNNAMED_REGION : node.region();
    }

    /// What applies in a cluster of these nodes. If it has none of the regions, for example after a
    /// restore elsewhere, only the total does: the table must still heal.
    public DeclaredReplicas among(List<Locality> members) {
        return members.stream().anyMatch(node -> byRegion.containsKey(regionOf(node)))
                ? this
                : anywhere();
    }

    /// How many of the replicas these nodes can hold.
    public int heldBy(List<Locality> nodes) {
        if (byRegion.isEmpty()) return Math.min(total, nodes.size());
        return nodes.size() - surplus(byRegion, nodes);
    }

    /// How many of the nodes are beyond the count of their region.
    static int surplus(SortedMap<String, Integer> allowed, List<Locality> nodes) {
        return countByRegion(nodes).entrySet().stream()
                .mapToInt(each ->
                        Math.max(0, each.getValue() - allowed.getOrDefault(each.getKey(), 0)))
                .sum();
    }

    private static SortedMap<String, Integer> countByRegion(List<Locality> nodes) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        for (Locality node : nodes) counts.merge(regionOf(node), 1, Integer::sum);
        return counts;
    }

    /// For people, such as `3 replicas, but has 1 replica`; empty if all the table's shards are as
    /// declared.
    public Optional<String> difference(Collection<ShardDescriptor> shards, Localities localities) {
        List<DeclaredReplicas> others =
                shards.stream()
                        .map(shard -> presentIn(shard, localities))
                        .filter(present ->
                                present.total != total || !present.byRegion.equals(byRegion))
                        .toList();
        if (others.isEmpty()) return Optional.empty();
        DeclaredReplicas fewest =
                Collections.min(others, Comparator.comparingInt(DeclaredReplicas::total));
        int count = Collections.frequency(others, fewest);
        return Optional.of(
                this
                        + ", but has "
                        + fewest
                        + (count == shards.size()
                                ? ""
                                : " in " + count + " of " + shards.size() + " shards"));
    }

    /// A replica that is still being filled does not count.
    private DeclaredReplicas presentIn(ShardDescriptor shard, Localities localities) {
        Configuration members = shard.configuration();
        List<Locality> nodes =
                (members.isJoint() ? members.outgoing() : members.voters())
                        .stream()
                                .flatMap(replica -> shard.nodeOf(replica).stream())
                                .map(localities::of)
                                .toList();
        return byRegion.isEmpty() ? of(nodes.size()) : of(countByRegion(nodes));
    }

    static String describe(SortedMap<String, Integer> byRegion) {
        return byRegion.entrySet().stream()
                .map(each -> each.getValue() + " in " + each.getKey())
                .collect(Collectors.joining(", ", "(", ")"));
    }

    @Override
    public String toString() {
        return total
                + (total == 1 ? " replica" : " replicas")
                + (byRegion.isEmpty() ? "" : " " + describe(byRegion));
    }
}
