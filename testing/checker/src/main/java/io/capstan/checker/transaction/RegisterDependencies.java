package io.capstan.checker.transaction;

import io.capstan.checker.history.Value;
import io.capstan.checker.transaction.DependencyGraph.Version;
import io.capstan.checker.transaction.KeyAccesses.Read;
import io.capstan.checker.transaction.KeyAccesses.Write;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Derives the dependencies on one register. Two things are certain of the order of its versions:
/// the initial one is first, and a transaction writes a later one than it read, since the opposite
/// is G1c. The rest is left to [VersionOrderSearch].
final class RegisterDependencies {
    private RegisterDependencies() {}

    static void add(AccessIndex index, KeyAccesses key, DependencyGraph graph) {
        List<Write> writes = index.committedWrites(key);
        Map<Value, Version> versions = new LinkedHashMap<>();
        writes.forEach(write ->
                versions.put(write.step().value(), new Version(key, write, new ArrayList<>())));
        List<Read> initial = new ArrayList<>();
        for (Read read : key.reads) {
            if (!read.isExternal()) continue;
            Version found = versions.get(read.step().value());
            if (read.elements().isEmpty()) {
                initial.add(read);
            } else if (found != null && found.write().transaction() != read.transaction()) {
                found.reads().add(read);
                graph.add(key.readDependency(found.write(), read));
            }
        }
        graph.addAntiDependencies(key, initial, writes);
        versions.values()
                .forEach(version ->
                        graph.addAntiDependencies(key, version.reads(), updates(version)));
        graph.addUnordered(List.copyOf(versions.values()));
    }

    /// The writes of the transactions that read a version first.
    private static List<Write> updates(Version version) {
        return version.reads().stream()
                .map(Read::transaction)
                .distinct()
                .map(version.key()::writesOf)
                .filter(own -> !own.isEmpty())
                .map(List::getLast)
                .toList();
    }
}
