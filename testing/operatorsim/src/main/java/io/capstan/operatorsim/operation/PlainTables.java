package io.capstan.operatorsim.operation;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.operatorsim.cluster.Cluster;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The key-value tables of the run's workload.
record PlainTables(Subject subject) {
    private List<TableEntry> all() {
        return Cluster.tablesIn(subject.cluster.catalog()).stream()
                .filter(table ->
                        table.gateway().isEmpty()
                                && !table.name().startsWith("sql.")
                                && !subject.application.uses(table.name()))
                .toList();
    }

    /// Without the rows that may disappear by themselves.
    List<String> read() {
        SortedSet<String> lines = new TreeSet<>();
        for (TableEntry table : all())
            if (!table.policy().has(Trait.IN_MEMORY))
                subject.cluster.run(client ->
                        client.table(table.name())
                                .scan(
                                        Bytes.EMPTY,
                                        Bytes.EMPTY,
                                        row -> {
                                            if (!row.hasOwnExpiry())
                                                lines.add(
                                                        table.name()
                                                                + " "
                                                                + row.key()
                                                                + " "
                                                                + row.value().hex());
                                        }));
        return List.copyOf(lines);
    }

    /// The value is also one that a CRDT can have.
    void writeToEach() {
        for (TableEntry table : all())
            subject.threads.retry(
                    "a write to " + table.name(),
                    () ->
                            subject.cluster.run(client ->
                                    client.table(table.name())
                                            .put(
                                                    Bytes.utf8(
                                                            "last" + subject.threads.nowMillis()),
                                                    Bytes.utf8("1"))));
    }
}
