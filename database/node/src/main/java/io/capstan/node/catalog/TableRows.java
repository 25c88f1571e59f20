package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.ReleasedCatalogRows;
import io.capstan.core.consistency.Trait;
import io.capstan.core.directory.Directory;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Placement;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.ShardDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The rows of the system table that belong to a table's id.
public final class TableRows {

    private TableRows() {}

    /// Writes the row under the table's name.
    public static Mutation put(Catalog catalog, TableEntry table) {
        return put(catalog, table, Optional.empty());
    }

    /// The same for a table that continues the one named `former`, whose unknown fields it keeps.
    public static Mutation replace(Catalog catalog, String former, TableEntry table) {
        return put(catalog, table, catalog.row(CatalogKeys.table(former)));
    }

    private static Mutation put(Catalog catalog, TableEntry table, Optional<Bytes> former) {
        return new Mutation.Put(
                CatalogKeys.table(table.name()),
                ReleasedCatalogRows.toStore(table, former, catalog::clusterVersion));
    }

    /// Deletes them all, with the shards. The rows under its name, and those of its copies, stay.
    public static List<Mutation> removal(Catalog catalog, TableId table) {
        List<Bytes> keys = new ArrayList<>();
        keys.addAll(List.of(CatalogKeys.policyChange(table), Placement.key(table)));
        keys.addAll(DeclaredReplicas.keys(table));
        keys.removeIf(key -> catalog.row(key).isEmpty());
        for (ShardDescriptor shard : catalog.shardsOf(table).values())
            keys.add(CatalogKeys.shard(shard.shard()));
        keys.addAll(BoundsRows.keysOf(catalog, table));
        Directory.in(catalog.rows(), table).map(Directory::keys).ifPresent(keys::addAll);
        return keys.stream().<Mutation>map(Mutation.Delete::new).toList();
    }

    /// A split that this node has not seen would leave the row of its right half behind.
    public static List<Condition> sameShards(Catalog catalog, TableEntry table) {
        return catalog.wantedVersion() >= Feature.SPLITS.since()
                        && catalog.protocol(table).has(Trait.SPLITS)
                ? List.of(BoundsRows.sameShards(catalog, table.id()))
                : List.of();
    }
}
