package io.capstan.sim.disk;

import io.capstan.core.random.Randomness;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The names and sizes of a disk's files: as the process sees them, as they are on the platter, and
/// the changes in between, any subset of which survives a crash.
///
/// Every change has a position `at` in the order of the disk's operations. A sync makes all changes
/// durable that precede it.
final class SimDirectory {
    /// A change of a name or size that is not durable yet.
    private sealed interface MetadataChange {
        long at();

        record Create(long at, String name, SimFile file) implements MetadataChange {}

        record Delete(long at, String name) implements MetadataChange {}

        record Rename(long at, String from, String to) implements MetadataChange {}

        record Resize(long at, SimFile file, int size) implements MetadataChange {}
    }

    private final TreeMap<String, SimFile> files = new TreeMap<>();
    private final TreeMap<String, SimFile> durable = new TreeMap<>();
    private final ArrayDeque<MetadataChange> changes = new ArrayDeque<>();

    // ---- what the process sees --------------------------------------------------------------

    SortedMap<String, SimFile> files() {
        return files;
    }

    @Nullable SimFile find(String name) {
        return files.get(name);
    }

    SimFile create(String name, long at) {
        SimFile file = new SimFile();
        files.put(name, file);
        changes.add(new MetadataChange.Create(at, name, file));
        return file;
    }

    void delete(String name, long at) {
        files.remove(name);
        changes.add(new MetadataChange.Delete(at, name));
    }

    /// A file that already has the new name is replaced.
    void rename(String from, String to, long at) {
        SimFile moved = files.remove(from);
        if (moved == null) return;
        files.put(to, moved);
        changes.add(new MetadataChange.Rename(at, from, to));
    }

    void recordResize(SimFile file, long at) {
        changes.add(new MetadataChange.Resize(at, file, file.size()));
    }

    // ---- what is durable --------------------------------------------------------------------

    /// A sync that began at this position has completed.
    void synced(long begun) {
        while (!changes.isEmpty() && changes.element().at() <= begun) makeDurable(changes.remove());
    }

    private void makeDurable(MetadataChange change) {
        switch (change) {
            case MetadataChange.Create create -> durable.put(create.name(), create.file());
            case MetadataChange.Delete delete -> durable.remove(delete.name());
            case MetadataChange.Rename rename -> {
                SimFile moved = durable.remove(rename.from());
                if (moved != null) durable.put(rename.to(), moved);
            }
            case MetadataChange.Resize resize -> resize.file().setDurableSize(resize.size());
        }
    }

    /// A random subset of the changes that are not durable is lost.
    void crash(Randomness random, DiskFaultCounts faultCounts) {
        TreeSet<String> lostNames = new TreeSet<>();
        for (MetadataChange change : changes)
            if (survives(change, lostNames, random.nextBoolean())) makeDurable(change);
            else faultCounts.countLostMetadata();
        changes.clear();
        files.clear();
        files.putAll(durable);
        for (SimFile file : files.values()) file.sizeLost(false);
    }

    /// A lost change takes with it the later ones that depend on it.
    private static boolean survives(MetadataChange change, Set<String> lostNames, boolean kept) {
        return switch (change) {
            case MetadataChange.Create create ->
                    keep(kept, lostNames, create.name(), create.name());
            case MetadataChange.Delete delete ->
                    keep(kept, lostNames, delete.name(), delete.name());
            case MetadataChange.Rename rename -> keep(kept, lostNames, rename.from(), rename.to());
            case MetadataChange.Resize resize -> {
                if (!kept) resize.file().sizeLost(true);
                yield !resize.file().sizeLost();
            }
        };
    }

    private static boolean keep(
            boolean kept, Set<String> lostNames, String name, String otherName) {
        if (kept && !lostNames.contains(name) && !lostNames.contains(otherName)) return true;
        lostNames.add(name);
        lostNames.add(otherName);
        return false;
    }

    void wipe() {
        changes.clear();
        files.clear();
        durable.clear();
    }
}
