package io.capstan.client.net;

import io.capstan.core.Internal;
import io.capstan.core.locality.Localities;

/// Reads the localities of nodes, and reads and changes the placements of tables.
@Internal
public record ClusterPlacements(CapstanClient client) {
    public static Localities localities(ClusterCatalog catalog) {
        return Localities.in(catalog.rows(Localities.PREFIX));
    }
}
