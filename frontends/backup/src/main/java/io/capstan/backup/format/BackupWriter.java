package io.capstan.backup.format;

import io.capstan.backup.BackupException;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.core.Bytes;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Writes the files of one new backup. If it is closed before [#commit], it deletes them.
///
/// A data file is a zlib stream of rows: the key, the number of values, and each value with its
/// expiry.
public final class BackupWriter implements AutoCloseable {
    /// A file ends with the row that reaches this size, before compression.
    public static final int FILE_BYTES = 4 << 20;

    private final BackupLocation target;
    private final String id;
    private final WireWriter rows = new WireWriter();
    private final List<DataFile> layer = new ArrayList<>();
    private final List<String> uncommitted = new ArrayList<>();

    private boolean isCommitted;
    private long lastNumber;

    /// Its files have the numbers after `lastNumber`, so a backup can have several writers.
    public BackupWriter(BackupLocation target, String id, long lastNumber) {
        this.target = target;
        this.id = id;
        this.lastNumber = lastNumber;
    }

    /// Adds a row to the current layer.
    public void add(SavedRow row, Partitioning partitioning) {
        rows.bytes(partitioning.key(row.routingKey())).varint(row.values().size());
        for (SavedRow.Value value : row.values())
            rows.bytes(value.bytes()).varint(value.expiry().value());
        if (rows.size() >= FILE_BYTES) endFile();
    }

    /// Whether the current layer has a complete file.
    public boolean hasFiles() {
        return !layer.isEmpty();
    }

    /// Returns the files of the current layer, and begins the next.
    public List<DataFile> endLayer() {
        if (rows.size() > 0) endFile();
        List<DataFile> files = List.copyOf(layer);
        layer.clear();
        return files;
    }

    /// Writes a whole layer of [amendments][DataFile#isAmendment].
    public List<DataFile> amend(List<SavedRow> changes, Partitioning partitioning) {
        lastNumber += DataFile.FIRST_AMENDMENT;
        changes.forEach(row -> add(row, partitioning));
        List<DataFile> files = endLayer();
        lastNumber -= DataFile.FIRST_AMENDMENT;
        return files;
    }

    private void endFile() {
        byte[] content = Zlib.compress(rows.view(0));
        rows.clear();
        DataFile file =
                new DataFile(id, ++lastNumber, content.length, Sha256.of(Bytes.wrap(content)));
        write(file.name(), content);
        layer.add(file);
    }

    public String id() {
        return id;
    }

    /// Leaves the files so far to the writer of the manifest.
    public void keepFiles() {
        uncommitted.clear();
    }

    public Manifest commit(
            HybridTime time,
            List<SavedTable> tables,
            List<Gap> gaps,
            Map<String, String> settings) {
        return commit(new Manifest(id, time, tables, gaps, settings));
    }

    public Manifest commit(Manifest manifest) {
        byte[] content = ManifestFile.encode(manifest);
        if (content.length > Backups.MAX_MANIFEST_BYTES)
            throw new BackupException("the backup has too many files; save fewer tables at a time");
        for (String name : Backups.manifestNames(id)) write(name, content);
        isCommitted = true;
        return manifest;
    }

    /// Lets [#close] delete a committed backup after all.
    public void withdraw() {
        isCommitted = false;
    }

    /// A write that fails may still have created the file.
    private void write(String name, byte[] content) {
        uncommitted.add(name);
        target.write(name, content);
    }

    /// Deletes the newest file first, so that no manifest outlives its data.
    @Override
    public void close() {
        if (!isCommitted) uncommitted.reversed().forEach(target::delete);
    }
}
