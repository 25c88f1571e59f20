package io.capstan.backup.log;

import io.capstan.backup.format.BackupWriter;
import io.capstan.backup.format.DataFile;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.format.Segment;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.Partitioning;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Sorts the last change of each key into layers, in bounded memory. It gets changes newest first.
final class SortedChanges {
    /// At this size the changes in memory become one layer for each of their tables.
    static final long MAX_BUFFERED_BYTES = 16 << 20;

    private static final int BYTES_PER_ROW = 200;

    /// So many layers of one level are merged into one of the next.
    private static final int MERGE_WIDTH = 8;

    private record Layer(int level, List<DataFile> files) {}

    /// `layers` are newest first.
    private record OfTable(
            SavedTable table, SortedMap<Bytes, SavedRow> buffer, List<Layer> layers) {}

    private final BackupLocation scratch;
    private final BackupWriter writer;
    private final Map<TableId, OfTable> tables = new TreeMap<>();
    private final long maxBytes;
    private long bufferedBytes;

    SortedChanges(BackupLocation scratch, String folder, long maxBytes) {
        this.maxBytes = maxBytes;
        this.scratch = scratch;
        writer = new BackupWriter(scratch, folder, 0);
    }

    void addEarlier(SavedTable table, Segment.Change change) {
        OfTable its =
                tables.computeIfAbsent(
                        change.table(),
                        _ -> new OfTable(table, new TreeMap<>(), new ArrayList<>()));
        Bytes key = table.partitioning().routingKey(change.key());
        if (its.buffer.putIfAbsent(
                        key, new SavedRow(key, change.value().map(List::of).orElse(List.of())))
                != null) return;
        bufferedBytes +=
                BYTES_PER_ROW
                        + key.length()
                        + change.value().map(value -> value.bytes().length()).orElse(0);
        if (bufferedBytes < maxBytes) return;
        tables.values().forEach(this::spill);
        bufferedBytes = 0;
    }

    /// One layer with all changes of the table.
    List<DataFile> layer(TableId table) {
        OfTable its = tables.get(table);
        if (its == null) return List.of();
        spill(its);
        while (its.layers.size() > 1) mergeLast(its, Math.min(its.layers.size(), MERGE_WIDTH));
        return its.layers.getFirst().files;
    }

    /// For further layers.
    BackupWriter writer() {
        return writer;
    }

    private void spill(OfTable its) {
        if (its.buffer.isEmpty()) return;
        its.layers.add(new Layer(0, write(its, new ArrayDeque<>(its.buffer.values())::poll)));
        its.buffer.clear();
        while (its.layers.size() >= MERGE_WIDTH
                && its.layers.get(its.layers.size() - MERGE_WIDTH).level
                        == its.layers.getLast().level) mergeLast(its, MERGE_WIDTH);
    }

    private void mergeLast(OfTable its, int count) {
        List<Layer> some = its.layers.subList(its.layers.size() - count, its.layers.size());
        SavedTable source =
                its.table.withLayers(some.reversed().stream().map(Layer::files).toList());
        var merged =
                new Layer(some.getFirst().level + 1, write(its, source.readWithDeletions(scratch)));
        source.files().forEach(file -> scratch.delete(file.name()));
        some.clear();
        its.layers.add(merged);
    }

    private List<DataFile> write(OfTable its, RowCursor rows) {
        Partitioning partitioning = its.table.partitioning();
        for (SavedRow row = rows.next(); row != null; row = rows.next())
            writer.add(row, partitioning);
        return writer.endLayer();
    }
}
