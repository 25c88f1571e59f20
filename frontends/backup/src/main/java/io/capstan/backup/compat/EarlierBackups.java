package io.capstan.backup.compat;

import io.capstan.backup.format.SavedPlacement;
import io.capstan.backup.row.SavedRow;
import io.capstan.core.Bytes;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.VersionCopy;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TablePartitions;
import java.util.Optional;

/// Completes what the backups of earlier releases lack.
public final class EarlierBackups {
    private EarlierBackups() {}

    /// An earlier release saves the copies of version rows like any other row.
    public static boolean isVersionCopy(Bytes key, SavedRow saved) {
        return saved.values().stream().anyMatch(value -> VersionCopy.isCopy(key, value.bytes()));
    }

    /// An earlier release saves a directory table like a range table; its definition tells them
    /// apart.
    public static SavedPlacement withLayout(
            SqlCatalog catalog, String table, SavedPlacement placement) {
        Optional<PartitionLayout> layout =
                catalog.tables().stream()
                        .filter(each ->
                                each.storage().isDirectory()
                                        && each.storage().keyspace().name().equals(table))
                        .map(each -> PartitionedKeys.layout(new TablePartitions(each).format()))
                        .findFirst();
        return new SavedPlacement(
                placement.ofTable(), placement.layout().or(() -> layout), placement.entries());
    }
}
