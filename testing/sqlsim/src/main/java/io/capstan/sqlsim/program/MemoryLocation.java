package io.capstan.sqlsim.program;

import io.capstan.backup.store.BackupLocation;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// Backup files that survive every fault of a run.
public final class MemoryLocation implements BackupLocation {
    private final Map<String, byte[]> files = new TreeMap<>();

    @Override
    public void write(String name, byte[] content) {
        files.put(name, content.clone());
    }

    @Override
    public Optional<byte[]> read(String name, int maxBytes) {
        return Optional.ofNullable(files.get(name))
                .map(content -> Arrays.copyOf(content, Math.min(content.length, maxBytes)));
    }

    @Override
    public void delete(String name) {
        files.remove(name);
    }

    @Override
    public List<String> folders() {
        return files.keySet().stream()
                .map(name -> name.substring(0, name.indexOf('/')))
                .distinct()
                .toList();
    }

    @Override
    public List<String> files(String folder) {
        return files.keySet().stream().filter(name -> name.startsWith(folder + "/")).toList();
    }

    @Override
    public long sizeBytes(String folder) {
        return files(folder).stream()
                .mapToLong(name -> Objects.requireNonNull(files.get(name)).length)
                .sum();
    }

    @Override
    public String toString() {
        return "the target";
    }
}
