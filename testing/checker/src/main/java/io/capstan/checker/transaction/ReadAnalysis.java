package io.capstan.checker.transaction;

import io.capstan.checker.history.Value;
import io.capstan.checker.transaction.KeyAccesses.Read;
import io.capstan.checker.transaction.KeyAccesses.Write;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the anomalies that one or two reads of a key show without a dependency graph, and marks
/// the transactions whose writes were read.
final class ReadAnalysis {
    private final AccessIndex index;
    private final KeyAccesses key;
    private final FoundAnomalies findings;

    /// By version: a read of it whose transaction then wrote the key.
    private final Map<List<Value>, Read> updates = new LinkedHashMap<>();

    private ReadAnalysis(AccessIndex index, KeyAccesses key, FoundAnomalies findings) {
        this.index = index;
        this.key = key;
        this.findings = findings;
    }

    static void run(AccessIndex index, KeyAccesses key, FoundAnomalies findings) {
        ReadAnalysis analysis = new ReadAnalysis(index, key, findings);
        @Nullable Read previous = null;
        for (Read read : key.reads) {
            analysis.checkSources(read);
            if (!analysis.endsWithOwnWrites(read)) continue;
            if (previous != null && previous.transaction() == read.transaction())
                analysis.checkRepeatable(previous, read);
            analysis.checkIntermediate(read);
            analysis.checkLostUpdate(read);
            previous = read;
        }
    }

    private void checkSources(Read read) {
        @Nullable Write aborted = null;
        for (Value element : read.elements()) {
            Write write = key.writesByValue.get(element);
            if (write == null) {
                findings.add(
                        AnomalyType.GARBAGE_READ,
                        () ->
                                read.describe()
                                        + ", but no transaction wrote "
                                        + element.abbreviated()
                                        + " there.",
                        read.transaction());
                continue;
            }
            index.markObserved(write.transaction());
            if (index.span(write.transaction()).isFailed()) {
                aborted = write;
                reportSource(AnomalyType.G1A, read, write, "but that transaction failed");
            } else if (write.transaction() == read.transaction()
                    && write.ordinal() >= read.ownWrites()) {
                reportSource(AnomalyType.FUTURE_READ, read, write, "which is a later step");
            } else if (aborted != null && index.span(write.transaction()).isOk()) {
                reportDirtyUpdate(read, aborted, write);
            }
        }
    }

    private void reportSource(AnomalyType type, Read read, Write write, String problem) {
        findings.add(
                type,
                () -> read.describe() + " and so saw " + write.name() + ", " + problem + ".",
                read.transaction(),
                write.transaction());
    }

    private void reportDirtyUpdate(Read read, Write aborted, Write later) {
        findings.add(
                AnomalyType.DIRTY_UPDATE,
                () ->
                        read.describe()
                                + ", where "
                                + later.name()
                                + " follows "
                                + aborted.name()
                                + ", which failed.",
                read.transaction(),
                aborted.transaction(),
                later.transaction());
    }

    private boolean endsWithOwnWrites(Read read) {
        if (read.isExternal()) return true;
        List<Write> own =
                key.writesOf(read.transaction())
                        .subList(index.hasLists() ? 0 : read.ownWrites() - 1, read.ownWrites());
        List<Value> expected = own.stream().map(write -> write.step().value()).toList();
        int size = read.elements().size();
        if (read.elements().subList(Math.max(0, size - own.size()), size).equals(expected))
            return true;
        findings.add(
                AnomalyType.MISSED_OWN_WRITE,
                () ->
                        own.getLast().describe()
                                + ", then "
                                + read.step().describe()
                                + (index.hasLists()
                                        ? ", which does not end with "
                                                + new Value.VectorValue(expected).abbreviated()
                                                + "."
                                        : "."),
                read.transaction());
        return false;
    }

    private void checkRepeatable(Read first, Read second) {
        boolean overwritten = !index.hasLists() && !second.isExternal();
        if (overwritten || foreignElements(first).equals(foreignElements(second))) return;
        findings.add(
                AnomalyClass.of(AnomalyType.NON_REPEATABLE_READ, first.isMiss() || second.isMiss()),
                () ->
                        first.describe()
                                + ", then "
                                + second.step().describe()
                                + "; its own writes do not explain the difference.",
                first.transaction());
    }

    private static List<Value> foreignElements(Read read) {
        return read.elements().subList(0, read.elements().size() - read.ownWrites());
    }

    private void checkIntermediate(Read read) {
        Write source = key.source(read);
        if (source != null && source.transaction() != read.transaction() && !key.isFinal(source)) {
            reportSource(
                    AnomalyType.G1B,
                    read,
                    source,
                    "but not " + key.writesOf(source.transaction()).getLast().name());
        }
    }

    private void checkLostUpdate(Read read) {
        if (!read.isExternal() || key.writesOf(read.transaction()).isEmpty()) return;
        Read other = updates.putIfAbsent(read.elements(), read);
        if (other == null || other.transaction() == read.transaction()) return;
        findings.addCycle(
                AnomalyClass.of(AnomalyType.LOST_UPDATE, read.isMiss() || other.isMiss()),
                new DependencyCycle(
                        List.of(
                                key.antiDependency(other, read.transaction()),
                                key.antiDependency(read, other.transaction()))));
    }
}
