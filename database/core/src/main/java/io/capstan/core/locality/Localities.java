package io.capstan.core.locality;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.id.NodeId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The localities of a cluster's nodes. Each node publishes its own in the system table, as text
/// under `locality/` and its id in eight bytes.
@Internal
public record Localities(SortedMap<NodeId, Locality> byNode) {
    public static final Bytes PREFIX = Bytes.utf8("locality/");
    public static final Localities NONE = new Localities(new TreeMap<>());

    /// As in `CatalogKeys`, whose package depends on this one.
    private static final Bytes MEMBERS = Bytes.utf8("node/");

    public Localities {
        byNode = Collections.unmodifiableSortedMap(new TreeMap<>(byNode));
    }

    public static Bytes key(NodeId node) {
        return PREFIX.concat(Bytes.ofLong(node.value()));
    }

    /// From rows of the system table. A row that this version cannot read counts as missing.
    public static Localities in(SortedMap<Bytes, Bytes> rows) {
        SortedMap<NodeId, Locality> byNode = new TreeMap<>();
        for (Map.Entry<Bytes, Bytes> row : rows.subMap(PREFIX, PREFIX.prefixEnd()).entrySet())
            if (row.getKey().length() == PREFIX.length() + Long.BYTES
                    && Locality.parse(row.getValue().utf8())
                            instanceof ParseResult.Value<Locality>(Locality its))
                byNode.put(new NodeId(row.getKey().longAt(PREFIX.length())), its);
        return new Localities(byNode);
    }

    /// One for each member of the cluster, from rows of the system table.
    public static List<Locality> ofMembers(SortedMap<Bytes, Bytes> rows) {
        Localities all = in(rows);
        return rows.subMap(MEMBERS, MEMBERS.prefixEnd()).keySet().stream()
                .filter(key -> key.length() == MEMBERS.length() + Long.BYTES)
                .map(key -> all.of(new NodeId(key.longAt(MEMBERS.length()))))
                .toList();
    }

    public Locality of(NodeId node) {
        return byNode.getOrDefault(node, Locality.NONE);
    }

    /// The node's zone, then its region, then all others; no order if it has no locality.
    public Comparator<NodeId> nearestTo(NodeId node) {
        Locality own = of(node);
        return Comparator.comparingInt(other -> own.isNone() ? 0 : own.distanceTo(of(other)));
    }

    public boolean isEmpty() {
        return byNode.isEmpty();
    }
}
