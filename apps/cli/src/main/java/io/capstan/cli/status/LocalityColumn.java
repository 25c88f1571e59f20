package io.capstan.cli.status;

import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterPlacements;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The localities in a list of nodes. A cluster without any shows neither the column nor the
/// fields.
public record LocalityColumn(SortedMap<String, Locality> byName) {
    public static LocalityColumn of(ClusterCatalog catalog) {
        Localities localities = ClusterPlacements.localities(catalog);
        SortedMap<String, Locality> byName = new TreeMap<>();
        if (!localities.isEmpty())
            for (NodeEntry node : catalog.nodes())
                byName.put(node.name(), localities.of(node.id()));
        return new LocalityColumn(byName);
    }

    public String[] titles(String... others) {
        return insert("LOCALITY", others);
    }

    /// The first of the cells is the node's name.
    public String[] row(String... cells) {
        Locality locality = byName.getOrDefault(cells[0], Locality.NONE);
        return insert(locality.isNone() ? "-" : locality.toString(), cells);
    }

    /// Before the state, whose text can be long.
    private String[] insert(String cell, String[] others) {
        List<String> cells = new ArrayList<>(List.of(others));
        if (!byName.isEmpty()) cells.add(cells.size() - 1, cell);
        return cells.toArray(String[]::new);
    }

    public SortedMap<String, String> fields(String node) {
        Locality locality = byName.getOrDefault(node, Locality.NONE);
        SortedMap<String, String> fields = new TreeMap<>();
        if (!locality.region().isEmpty()) fields.put("region", locality.region());
        if (!locality.zone().isEmpty()) fields.put("zone", locality.zone());
        return fields;
    }
}
