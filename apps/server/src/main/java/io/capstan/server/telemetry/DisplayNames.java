package io.capstan.server.telemetry;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The names that users gave to nodes and tables, for texts in which replicas have written ids. The
/// host updates them; any thread reads them. An unknown id stays as it is.
///
/// | text | becomes |
/// | --- | --- |
/// | `n555a88f01c2d/s4/r2` | `shard s4 of orders on n1` |
/// | `shard s4` | `shard s4 of orders` |
/// | `n555a88f01c2d` | `n1` |
public final class DisplayNames {
    /// Only the long ids of nodes stand alone: `t4` or `n2` may be what a user typed.
    private static final Pattern IDS =
            Pattern.compile(
                    "\\b(?:(?:replica )?(n\\p{XDigit}+)/(s\\d+)/r\\d+|shard (s\\d+)|(n\\p{XDigit}{8,}))\\b");

    private final Map<String, String> nodes = new ConcurrentHashMap<>();
    private final SqlNameCache sqlNames = new SqlNameCache();

    private final Map<String, String> tableIdsByShard = new ConcurrentHashMap<>();

    /// By the id of a table.
    private volatile Map<String, String> tables = Map.of();

    /// `reader` gives the names of the SQL tables in these key-value tables, and may wait.
    public void readSqlNamesWith(Function<List<TableEntry>, Map<String, String>> reader) {
        sqlNames.readWith(reader);
    }

    void nodeKnown(NodeEntry node) {
        nodes.put(node.id().toString(), node.name());
    }

    void tablesChanged(Collection<TableEntry> entries) {
        Map<String, String> byId = new HashMap<>();
        for (TableEntry table : entries) byId.put(table.id().toString(), table.name());
        tables = byId;
        sqlNames.tablesChanged(entries);
    }

    void shardChanged(ShardId shard, Optional<TableId> table) {
        tableIdsByShard.compute(
                shard.toString(), (_, _) -> table.map(TableId::toString).orElse(null));
    }

    /// The SQL tables in the key-value tables `sql.NAME.*`, by the names of those.
    public Map<String, String> sqlTables() {
        return sqlNames.names();
    }

    /// Empty if it is unknown.
    String of(TableId table) {
        return tableOf(table.toString());
    }

    /// `id`: of a table or of a shard.
    String tableOf(String id) {
        String name = tables.getOrDefault(tableIdsByShard.getOrDefault(id, id), "");
        return sqlNames.names().getOrDefault(name, name);
    }

    public String replaceIn(String text) {
        return replaceIn(text, true);
    }

    public String replaceIn(String text, boolean namesTables) {
        return IDS.matcher(text)
                .replaceAll(ids -> Matcher.quoteReplacement(describe(ids, namesTables)));
    }

    private String describe(MatchResult ids, boolean namesTables) {
        if (ids.group(4) != null) return node(ids.group(4));
        String shard = ids.group(2) != null ? ids.group(2) : ids.group(3);
        String table = namesTables ? tableOf(shard) : "";
        return "shard "
                + shard
                + (table.isEmpty() ? "" : " of " + table)
                + (ids.group(1) == null ? "" : " on " + node(ids.group(1)));
    }

    String node(String id) {
        return nodes.getOrDefault(id, id);
    }
}
