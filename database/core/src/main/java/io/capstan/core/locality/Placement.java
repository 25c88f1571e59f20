package io.capstan.core.locality;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Where a table wants its replicas and its leaders. The system table has it as text under
/// `placement/` and the table's id in eight bytes.
///
/// - `places`: every replica is in one of them; empty for anywhere.
/// - `leaderPreference`: the leaders are there while a replica there is up; [Locality#NONE] for
///   anywhere.
/// - `nodes`: instead of places, the only nodes that may hold replicas, with their names. Only an
///   entry of a directory and a journal have them.
/// - `replicasByRegion`: the counts of the table's [DeclaredReplicas], if they apply. They are not
///   among its options.
@Internal
public record Placement(
        List<Locality> places,
        Locality leaderPreference,
        SortedMap<NodeId, String> nodes,
        SortedMap<String, Integer> replicasByRegion) {
    public static final Placement NONE = new Placement(List.of(), Locality.NONE);
    public static final Bytes PREFIX = Bytes.utf8("placement/");

    // The names of the options, and the value that removes one.
    public static final String PLACES = "placement";
    public static final String LEADER_PREFERENCE = "leader_preference";

    /// Binds a journal to one node, as `ID/NAME`. It is no option for users.
    public static final String NODE = "node";

    private static final String UNSET = "none";

    /// A placement with more is refused.
    private static final int MAX_PLACES = 32;

    public Placement {
        places = List.copyOf(places);
        nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    }

    public Placement(List<Locality> places, Locality leaderPreference) {
        this(places, leaderPreference, new TreeMap<>(), new TreeMap<>());
    }

    public static Bytes key(TableId table) {
        return PREFIX.concat(Bytes.ofLong(table.value()));
    }

    /// From rows of the system table. A row that this version cannot read counts as missing. The
    /// counts by region need the rows of the nodes too.
    public static Placement in(SortedMap<Bytes, Bytes> rows, TableId table) {
        Bytes row = rows.get(key(table));
        Placement stored = row == null ? NONE : parse(row.utf8());
        return DeclaredReplicas.in(rows, table)
                .map(declared -> stored.withCountsOf(declared, rows))
                .orElse(stored);
    }

    /// `rows`: those of the system table.
    public Placement withCountsOf(DeclaredReplicas declared, SortedMap<Bytes, Bytes> rows) {
        DeclaredReplicas applied =
                declared.byRegion().isEmpty()
                        ? declared
                        : declared.among(Localities.ofMembers(rows));
        return new Placement(places, leaderPreference, nodes, applied.byRegion());
    }

    /// Reads [#optionsText].
    public static Placement parse(String text) {
        SortedMap<String, String> options = new TreeMap<>();
        for (String option : text.split(" ", -1)) {
            String[] pair = option.split("=", 2);
            if (pair.length == 2) options.put(pair[0], pair[1]);
        }
        return NONE.with(options) instanceof ParseResult.Value<Placement>(Placement its)
                ? its
                : NONE;
    }

    /// This placement with some options changed.
    public ParseResult<Placement> with(Map<String, String> options) {
        try {
            Placement next = this;
            for (Map.Entry<String, String> option : options.entrySet())
                next = next.with(option.getKey(), option.getValue());
            return new ParseResult.Value<>(next);
        } catch (IllegalArgumentException invalid) {
            return new ParseResult.Invalid<>(String.valueOf(invalid.getMessage()));
        }
    }

    private Placement with(String option, String text) {
        boolean unset = text.equals(UNSET);
        if (option.equals(PLACES))
            return new Placement(unset ? List.of() : places(text), leaderPreference);
        if (option.equals(LEADER_PREFERENCE))
            return withLeaderPreference(unset ? Locality.NONE : locality(option, text));
        if (option.equals(NODE) && text.matches("\\d{1,19}/\\S+")) {
            String[] parts = text.split("/", 2);
            SortedMap<NodeId, String> only = new TreeMap<>();
            only.put(new NodeId(Long.parseLong(parts[0])), parts[1]);
            return onNodes(only);
        }
        throw new IllegalArgumentException("unknown option '" + option + "'");
    }

    /// Zones belong to the region before them: `region=eu,zone=a,zone=b,region=us` is two zones of
    /// `eu` and all of `us`.
    private static List<Locality> places(String text) {
        List<Locality> places = new ArrayList<>();
        String region = "";
        for (String each : text.split(",", -1)) {
            Locality part = locality(PLACES, each);
            if (part.zone().isEmpty()) {
                if (region.isEmpty() && !places.isEmpty())
                    throw new IllegalArgumentException(
                            PLACES + ": name a region before its zones, as in region=eu,zone=a");
                region = part.region();
            } else {
                places.remove(new Locality(region, ""));
            }
            places.add(new Locality(region, part.zone()));
            if (places.size() > MAX_PLACES)
                throw new IllegalArgumentException(
                        PLACES + ": name at most " + MAX_PLACES + " regions and zones");
        }
        return places;
    }

    private static Locality locality(String option, String text) {
        return switch (Locality.parse(text)) {
            case ParseResult.Value<Locality>(Locality locality) -> locality;
            case ParseResult.Invalid<Locality>(String why) ->
                    throw new IllegalArgumentException(option + ": " + why);
        };
    }

    public Placement withLeaderPreference(Locality next) {
        return new Placement(places, next, nodes, replicasByRegion);
    }

    public Placement onNodes(SortedMap<NodeId, String> only) {
        return new Placement(List.of(), leaderPreference, only, new TreeMap<>());
    }

    /// Whether it keeps replicas from any node.
    public boolean limitsReplicas() {
        return !places.isEmpty() || !nodes.isEmpty() || !replicasByRegion.isEmpty();
    }

    public boolean allows(NodeId node, Localities localities) {
        return nodes.isEmpty() ? allows(localities.of(node)) : nodes.containsKey(node);
    }

    public boolean isNone() {
        return equals(NONE);
    }

    /// How many of these replicas are beyond the count of their region.
    public int surplus(List<Locality> holders) {
        return replicasByRegion.isEmpty() ? 0 : DeclaredReplicas.surplus(replicasByRegion, holders);
    }

    boolean allows(Locality node) {
        if (!replicasByRegion.isEmpty()
                && !replicasByRegion.containsKey(DeclaredReplicas.regionOf(node))) return false;
        for (Locality place : places) if (place.contains(node)) return true;
        return places.isEmpty();
    }

    /// True for every node if there is no preference.
    public boolean prefersAsLeader(Locality node) {
        return leaderPreference.contains(node);
    }

    /// The options that are set, as [#with] reads them.
    public SortedMap<String, String> options() {
        SortedMap<String, String> options = new TreeMap<>();
        if (!places.isEmpty()) options.put(PLACES, placesOption());
        if (!leaderPreference.isNone()) options.put(LEADER_PREFERENCE, leaderPreference.toString());
        return options;
    }

    /// The places with the counts by region, or the nodes.
    public String placesText() {
        if (replicasByRegion.isEmpty()) return placesOption();
        return (placesOption() + " " + DeclaredReplicas.describe(replicasByRegion)).strip();
    }

    private String placesOption() {
        if (!nodes.isEmpty())
            return nodes.values().stream().sorted().collect(Collectors.joining(",", "nodes=", ""));
        return places.stream().map(Locality::toString).collect(Collectors.joining(","));
    }

    /// The same for a new table, which may be bound to a [#NODE].
    public SortedMap<String, String> optionsOfNewTable() {
        SortedMap<String, String> options = options();
        nodes.forEach((id, name) -> options.put(NODE, id.value() + "/" + name));
        return options;
    }

    public String textOfNewTable() {
        return textOf(optionsOfNewTable());
    }

    /// The value of a table's row: `leader_preference=region=eu placement=region=eu,region=us`.
    public String optionsText() {
        return textOf(options());
    }

    private static String textOf(SortedMap<String, String> options) {
        return options.entrySet().stream()
                .map(Map.Entry::toString)
                .collect(Collectors.joining(" "));
    }

    @Override
    public String toString() {
        return nodes.isEmpty() && replicasByRegion.isEmpty()
                ? optionsText()
                : (optionsText() + " " + placesText()).strip();
    }
}
