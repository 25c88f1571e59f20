package io.capstan.backup.format;

import io.capstan.core.Bytes;
import io.capstan.core.directory.Directory;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Placement;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.core.wire.PartitionLayoutCodec;
import io.capstan.core.wire.PlacementCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Where a table and its partitions were placed. The nodes of an entry count by their names, since
/// another cluster has other ids.
///
/// @param layout present for a directory table
/// @param entries those of its directory, by the names of their partitions
public record SavedPlacement(
        Placement ofTable, Optional<PartitionLayout> layout, Map<String, Placement> entries) {
    public static final SavedPlacement NONE =
            new SavedPlacement(Placement.NONE, Optional.empty(), new TreeMap<>());

    /// From rows of the system table.
    public static SavedPlacement in(SortedMap<Bytes, Bytes> rows, TableId table) {
        Optional<Directory> directory = Directory.in(rows, table);
        Map<String, Placement> entries = new TreeMap<>();
        directory.ifPresent(its ->
                its.entries().forEach(entry -> entries.put(entry.name(), entry.placement())));
        return new SavedPlacement(
                Placement.in(rows, table), directory.map(Directory::layout), entries);
    }

    /// The same kind of table, which may be anywhere.
    public SavedPlacement anywhere() {
        return new SavedPlacement(Placement.NONE, layout, new TreeMap<>());
    }

    Bytes encode() {
        WireWriter out = new WireWriter().text(ofTable.optionsText()).bool(layout.isPresent());
        layout.ifPresent(its -> PartitionLayoutCodec.INSTANCE.write(its, out));
        out.varint(entries.size());
        entries.forEach(
                (name, placement) -> PlacementCodec.INSTANCE.write(placement, out.text(name)));
        return out.take();
    }

    static SavedPlacement decode(Bytes bytes) {
        var in = new WireReader(bytes);
        Placement ofTable = Placement.parse(in.text());
        Optional<PartitionLayout> layout =
                in.bool() ? Optional.of(PartitionLayoutCodec.INSTANCE.read(in)) : Optional.empty();
        Map<String, Placement> entries = new TreeMap<>();
        for (int left = in.count(); left > 0; left--)
            entries.put(in.text(), PlacementCodec.INSTANCE.read(in));
        in.requireEnd();
        return new SavedPlacement(ofTable, layout, entries);
    }
}
