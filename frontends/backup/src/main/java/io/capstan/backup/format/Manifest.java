package io.capstan.backup.format;

import io.capstan.core.time.HybridTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// The content of a complete backup. It also lists the files that it shares with earlier backups,
/// so a restore needs no other manifest.
///
/// @param time as of which the `raft` tables were read
/// @param settings the cluster's settings and rate limits, where they differ from those of a new
///   cluster
public record Manifest(
        String id,
        HybridTime time,
        List<SavedTable> tables,
        List<Gap> gaps,
        Map<String, String> settings) {
    public Manifest(String id, HybridTime time, List<SavedTable> tables) {
        this(id, time, tables, List.of(), Map.of());
    }

    public Instant instant() {
        return Instant.ofEpochMilli(time.millis());
    }

    public List<DataFile> files() {
        return tables.stream().flatMap(table -> table.files().stream()).toList();
    }

    public long rows() {
        return tables.stream().mapToLong(SavedTable::rows).sum();
    }

    /// The size of the data files in its own folder.
    public long ownBytes() {
        return files().stream()
                .filter(file -> file.backup().equals(id))
                .mapToLong(DataFile::sizeBytes)
                .sum();
    }

    /// The other backups whose files it uses.
    public List<String> needs() {
        return files().stream()
                .map(DataFile::backup)
                .filter(other -> !other.equals(id))
                .distinct()
                .sorted()
                .toList();
    }
}
