package io.capstan.overload.admission;

import io.capstan.core.id.TableId;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The lanes of the tables that exist and have had requests.
final class Lanes<T> {
    private final Admission.Node<T> node;
    private final Map<TableId, Map<LaneKind, Lane<T>>> byTable = new LinkedHashMap<>();

    Lanes(Admission.Node<T> node) {
        this.node = node;
    }

    @Nullable Lane<T> find(TableId table, LaneKind kind) {
        Map<LaneKind, Lane<T>> lanes = byTable.get(table);
        return lanes == null ? null : lanes.get(kind);
    }

    /// Null for the system table, and for a table that the node does not know.
    @Nullable Lane<T> findOrCreate(TableId table, LaneKind kind, long now) {
        Lane<T> known = find(table, kind);
        if (known != null || table.equals(TableId.SYSTEM) || !node.hasTable(table)) return known;
        Map<LaneKind, Lane<T>> lanes = new EnumMap<>(LaneKind.class);
        for (LaneKind each : LaneKind.values())
            lanes.put(each, new Lane<>(table, each, node::areAllNodesAlive, now));
        byTable.put(table, lanes);
        return lanes.get(kind);
    }

    List<Lane<T>> all() {
        return byTable.values().stream().flatMap(lanes -> lanes.values().stream()).toList();
    }

    /// Requests that still wait for a dropped table keep their lane until they leave it.
    void forgetDroppedTables() {
        byTable.keySet().removeIf(table -> !node.hasTable(table));
    }
}
