package io.capstan.client.net;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.PlacementCard;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.request.AdminOperation;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads the localities of nodes, and reads and changes the placements of tables.
@Internal
public record ClusterPlacements(CapstanClient client) {
    public static Localities localities(ClusterCatalog catalog) {
        return Localities.in(catalog.rows(Localities.PREFIX));
    }

    public static Placement placement(ClusterCatalog catalog, TableId table) {
        return Placement.in(catalog.rows(Placement.key(table)), table);
    }

    public static Optional<DeclaredReplicas> declared(ClusterCatalog catalog, TableId table) {
        SortedMap<Bytes, Bytes> rows = new TreeMap<>();
        for (Bytes key : DeclaredReplicas.keys(table)) rows.putAll(catalog.rows(key));
        return DeclaredReplicas.in(rows, table);
    }

    /// The options of a placement with this declaration, if the cluster's version can store it.
    public SortedMap<String, String> withDeclared(
            SortedMap<String, String> options, DeclaredReplicas declared) {
        SortedMap<String, String> all = new TreeMap<>(options);
        if (new FeatureCheck(client, Feature.DECLARED_REPLICAS).isUnderstood())
            all.put(DeclaredReplicas.OPTION, declared.optionValue());
        return all;
    }

    public static PlacementCard card(
            ClusterCatalog catalog, TableEntry table, ProtocolRegistry protocols) {
        Localities localities = localities(catalog);
        Placement placement = placement(catalog, table.id());
        Optional<DeclaredReplicas> declared = declared(catalog, table.id());
        boolean hasLines = !localities.isEmpty() || declared.isPresent() || !placement.isNone();
        return new PlacementCard(
                localities,
                table.id(),
                table.policy(),
                placement,
                hasLines ? catalog.shards() : List.of(),
                Directories.find(catalog, table.id()),
                declared,
                protocols);
    }

    /// `options`: those of a [Placement], perhaps none.
    public void create(AdminOperation.CreateTable table, SortedMap<String, String> options) {
        if (options.isEmpty()) client.createTable(table);
        else run(new AdminOperation.CreatePlacedTable(table, options));
    }

    /// Returns before any replica has moved.
    public void place(String table, SortedMap<String, String> options) {
        run(new AdminOperation.PlaceTable(table, options));
    }

    private void run(AdminOperation.ClusterAdminOperation operation) {
        new FeatureCheck(client, Feature.REGIONS).require("a placement");
        new ClusterAdministration(client).run(operation);
    }
}
