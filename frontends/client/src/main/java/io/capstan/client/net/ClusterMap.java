package io.capstan.client.net;

import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;

/// The name that [ClusterCatalog] had at first; programs that use it go on working.
///
/// @deprecated use [ClusterCatalog]
@Deprecated
public final class ClusterMap {
    private final ClusterCatalog catalog;

    ClusterMap(ClusterCatalog catalog) {
        this.catalog = catalog;
    }

    public boolean isFallback() {
        return catalog.isFallback();
    }

    public List<TableEntry> tables() {
        return catalog.tables();
    }

    public TableEntry table(String name) {
        return catalog.table(name);
    }

    public List<ShardDescriptor> shards() {
        return catalog.shards();
    }

    public List<NodeEntry> nodes() {
        return catalog.nodes();
    }

    public List<NodeEntry> removedNodes() {
        return catalog.removedNodes();
    }

    public List<JobEntry> jobs() {
        return catalog.jobs();
    }
}
