package io.capstan.cli.directory;

import io.capstan.cli.common.TextTable;
import io.capstan.cli.shard.Usage;
import io.capstan.core.id.ShardId;
import io.capstan.core.locality.Placement;
import io.capstan.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// One line of `capstan directory list`. Without a `name` it stands for all partitions that have no
/// entry. `leaders` and `bytes` are empty if they are unknown; `job` is the one that moves it.
record PartitionLine(
        Optional<String> name,
        boolean hasEntry,
        List<ShardId> shards,
        List<String> nodes,
        List<String> leaders,
        Placement placement,
        Optional<Long> bytes,
        State state,
        Optional<Long> job,
        List<Excess> excesses) {
    /// A cell with more names only counts them.
    private static final int MAX_NAMES = 9;

    enum State {
        PLACED,
        MOVING,
        PAUSED,
        /// Not where it belongs, and without a job of its own.
        MISPLACED
    }

    /// What would split a shard that is more than one partition.
    enum Excess {
        LARGE,
        HOT
    }

    static List<String> format(List<PartitionLine> lines, boolean json) {
        if (json) return lines.stream().map(line -> line.json().toString()).toList();
        var table =
                new TextTable(
                        "PARTITION",
                        "SHARDS",
                        "NODES",
                        "LEADER",
                        "PLACEMENT",
                        "LEADER PREFERENCE",
                        "SIZE",
                        "STATE");
        lines.forEach(line -> line.addTo(table));
        return table.lines();
    }

    private void addTo(TextTable table) {
        table.row(
                name.orElse("(no entry)"),
                cell(shards, "shards"),
                cell(nodes, "nodes"),
                cell(leaders, "nodes"),
                (placement.limitsReplicas() ? placement.placesText() : "anywhere")
                        + (hasEntry ? "" : " (table)"),
                leaderPreference().orElse("-"),
                bytes.map(Usage::size).orElse("?"),
                word(state)
                        + job.map(id -> " (job " + id + ")").orElse("")
                        + excesses.stream()
                                .map(excess -> ", too " + word(excess))
                                .collect(Collectors.joining()));
    }

    private static String cell(List<?> names, String plural) {
        if (names.isEmpty()) return "?";
        return names.size() > MAX_NAMES
                ? names.size() + " " + plural
                : names.stream().map(Object::toString).collect(Collectors.joining(","));
    }

    private JsonObject json() {
        return new JsonObject()
                .put("partition", name)
                .put("has_entry", hasEntry)
                .put("shards", shards)
                .put("nodes", nodes)
                .put("leaders", leaders)
                .put("placement", placement.options().get(Placement.PLACES))
                .put("only_nodes", placement.nodes().values().stream().sorted().toList())
                .put("leader_preference", leaderPreference())
                .put("bytes", bytes)
                .put("state", word(state))
                .put("job", job)
                .put("too_large", excesses.contains(Excess.LARGE))
                .put("too_hot", excesses.contains(Excess.HOT));
    }

    private Optional<String> leaderPreference() {
        return Optional.ofNullable(placement.options().get(Placement.LEADER_PREFERENCE));
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
