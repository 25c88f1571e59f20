package io.capstan.backup.job;

import io.capstan.backup.format.DataFile;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.core.Bytes;
import java.util.ArrayList;
import java.util.List;

/// The rows of a saved table whose routing keys lie after `after`, up to and including `last`. An
/// empty one is no bound. The table's first layer has only the files of these rows.
record SavedSlice(SavedTable table, Bytes after, Bytes last) {
    static SavedSlice all(SavedTable table) {
        return new SavedSlice(table, Bytes.EMPTY, Bytes.EMPTY);
    }

    /// At most so many slices with about the same number of files, which cover all keys once.
    static List<SavedSlice> divide(SavedTable whole, int most, BackupLocation target) {
        List<DataFile> files = whole.layers().isEmpty() ? List.of() : whole.layers().getFirst();
        int count = Math.min(most, files.size());
        if (count < 2) return List.of(all(whole));
        List<SavedSlice> slices = new ArrayList<>();
        Bytes after = Bytes.EMPTY;
        int first = 0;
        for (int i = 1; i <= count; i++) {
            int end = i * files.size() / count;
            Bytes last = i == count ? Bytes.EMPTY : lastKey(whole, files.get(end - 1), target);
            if (i < count && last.isEmpty()) continue;
            List<List<DataFile>> layers = new ArrayList<>(whole.layers());
            layers.set(0, files.subList(first, end));
            slices.add(new SavedSlice(whole.withLayers(layers), after, last));
            after = last;
            first = end;
        }
        return slices;
    }

    /// Empty if the file has no row.
    private static Bytes lastKey(SavedTable table, DataFile file, BackupLocation target) {
        RowCursor rows = table.withLayers(List.of(List.of(file))).readWithDeletions(target);
        Bytes key = Bytes.EMPTY;
        for (SavedRow row = rows.next(); row != null; row = rows.next()) key = row.routingKey();
        return key;
    }

    SavedSlice withoutKeysUpTo(Bytes key) {
        return new SavedSlice(table, key, last);
    }

    /// It reads the later layers from their start.
    RowCursor read(BackupLocation target) {
        return table.read(target)
                .filter(row ->
                        (after.isEmpty() || row.routingKey().compareTo(after) > 0)
                                && (last.isEmpty() || row.routingKey().compareTo(last) <= 0));
    }
}
