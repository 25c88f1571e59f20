package io.capstan.backup.format;

import io.capstan.backup.row.RowCursor;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.gateway.RedisDescription;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.GatewayTables;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One table in a backup.
///
/// @param options its policy, as `table create` takes it
/// @param rows how many keys have a value
/// @param layers oldest first. A layer is a sorted run of rows, and holds the differences from the
///   layers before it.
public record SavedTable(
        String name,
        Map<String, String> options,
        long rows,
        List<List<DataFile>> layers,
        SavedPlacement placement,
        TableNeeds needs) {
    public SavedTable(
            String name, Map<String, String> options, long rows, List<List<DataFile>> layers) {
        this(name, options, rows, layers, SavedPlacement.NONE, TableNeeds.NONE);
    }

    public static SavedTable empty(String name, TablePolicy policy) {
        return new SavedTable(name, PolicyOptions.toOptions(policy), 0, List.of());
    }

    public Partitioning partitioning() {
        return List.of("range", "prefix").contains(options.getOrDefault("partitioning", "hash"))
                ? Partitioning.RANGE
                : Partitioning.HASH;
    }

    public boolean keepsPrefixes() {
        return "prefix".equals(options.get("partitioning"));
    }

    /// The gateway that keeps this table, if any.
    public Optional<String> gateway() {
        return GatewayTables.gatewayOf(name, keepsPrefixes());
    }

    /// Whether it is a database of Redis in memory. That cannot be read as of one time, and the
    /// rows of different times would be broken keys.
    public boolean omitsRows() {
        return RedisDescription.isDatabase(name, keepsPrefixes())
                && "memory".equals(options.get("durability"));
    }

    /// Its name, or one such as `cql.*` for all tables of its gateway.
    public String groupName() {
        return gateway().map(gateway -> gateway + ".*").orElse(name);
    }

    public List<DataFile> files() {
        return layers.stream().flatMap(List::stream).toList();
    }

    public SavedTable withName(String other) {
        return new SavedTable(other, options, rows, layers, placement, needs);
    }

    public SavedTable withLayers(List<List<DataFile>> others) {
        return new SavedTable(name, options, rows, others, placement, needs);
    }

    public SavedTable withPlacement(SavedPlacement other) {
        return new SavedTable(name, options, rows, layers, other, needs);
    }

    public SavedTable withNeeds(TableNeeds other) {
        return new SavedTable(name, options, rows, layers, placement, other);
    }

    /// The table after these changes, which leave it with `rowsAfter` rows.
    public SavedTable withChanges(List<DataFile> layer, long rowsAfter) {
        List<List<DataFile>> all = new ArrayList<>(layers);
        if (!layer.isEmpty()) all.add(layer);
        return new SavedTable(name, options, rowsAfter, all, placement, needs);
    }

    /// The layers that are exactly as of the backup's time.
    public List<List<DataFile>> layersWithoutAmendments() {
        return layers.stream()
                .filter(layer -> layer.stream().noneMatch(DataFile::isAmendment))
                .toList();
    }

    public SavedTable without(DataFile file) {
        return withLayers(
                layers.stream()
                        .map(layer -> layer.stream().filter(each -> !each.equals(file)).toList())
                        .toList());
    }

    /// The rows that have a value. The cursor holds one file of each layer in memory.
    public RowCursor read(BackupLocation target) {
        return readWithDeletions(target).filter(row -> !row.isDeleted());
    }

    public RowCursor readWithDeletions(BackupLocation target) {
        RowCursor merged = RowCursor.empty();
        // Newest first, so that the rows of the large first layer pass through only one merge.
        for (List<DataFile> layer : layers.reversed())
            merged = new LayerReader(target, layer, partitioning()).overlaidWith(merged);
        return merged;
    }

    /// False if it has changes from a log, which lie in a temporary folder.
    public boolean liesInBackups() {
        return files().stream().map(DataFile::backup).allMatch(Backups::isId);
    }

    /// In the form that it has in a manifest.
    public void write(WireWriter out) {
        ManifestFile.writeTable(out, this);
        needs.write(out);
    }

    public static SavedTable decode(WireReader in) {
        SavedTable table = ManifestFile.readTable(in, 2);
        if (!table.liesInBackups())
            throw new MalformedDataException("the table names a file outside the backups");
        return table;
    }
}
