package io.capstan.node.catalog;

import io.capstan.core.catalog.ConfirmedSteps;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.id.TableId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The rows of a [Catalog] that describe online copies, and the fences of SQL's conversions.
///
/// Invariant: the row of a table never returns to an earlier step, so neither an older state of the
/// system table nor a restart lifts a fence.
public final class TableCopies {

    private final SortedMap<TableId, TableCopy> bySource = new TreeMap<>();
    private final SortedMap<TableId, TableCopy> byTarget = new TreeMap<>();
    private final SortedMap<TableId, TableFence> fences = new TreeMap<>();

    public boolean isEmpty() {
        return bySource.isEmpty() && fences.isEmpty();
    }

    public TableFence.Stage fenceOf(TableId table) {
        TableFence fence = fences.get(table);
        return fence == null ? TableFence.Stage.OPEN : fence.stage();
    }

    /// Whether a feed needs the deletions of a leaderless table, however long it takes.
    public boolean needDeletionsOf(TableId table) {
        return runningFrom(table).isPresent() || fenceOf(table).isRunning();
    }

    /// The steps that a node confirms once it has them on disk.
    public List<ConfirmedSteps.Step> stepsToStore() {
        return steps(
                running().stream()
                        .filter(copy ->
                                copy.stage() == TableCopy.Stage.COPYING && copy.keepsDeletions()),
                false);
    }

    /// Those for which it must also drain its replicas.
    public List<ConfirmedSteps.Step> stepsToDrain() {
        return steps(fenced().stream(), true);
    }

    private List<ConfirmedSteps.Step> steps(Stream<TableCopy> copies, boolean stopWrites) {
        return Stream.concat(
                        copies.map(ConfirmedSteps.Step::of),
                        fences.values().stream()
                                .filter(fence ->
                                        fence.stage().isRunning()
                                                && fence.stage()
                                                                .includes(
                                                                        TableFence.Stage.NO_WRITES)
                                                        == stopWrites)
                                .map(ConfirmedSteps.Step::of))
                .toList();
    }

    /// The latest copy that was made of the table.
    public Optional<TableCopy> from(TableId source) {
        return Optional.ofNullable(bySource.get(source));
    }

    /// The copy that fills the table, or has filled it.
    public Optional<TableCopy> into(TableId target) {
        return Optional.ofNullable(byTarget.get(target));
    }

    public Optional<TableCopy> runningFrom(TableId source) {
        return from(source).filter(TableCopy::isRunning);
    }

    public List<TableCopy> running() {
        return bySource.values().stream().filter(TableCopy::isRunning).toList();
    }

    public List<TableCopy> fenced() {
        return running().stream().filter(copy -> copy.stage() == TableCopy.Stage.FENCED).toList();
    }

    /// The running copy of this job.
    public Optional<TableCopy> of(Job job) {
        return running().stream().filter(copy -> copy.job() == job.id()).findFirst();
    }

    /// The table's own row, and those of the tables that it has replaced.
    public List<TableCopy> leadingTo(TableId table) {
        List<TableCopy> all = new ArrayList<>(from(table).stream().toList());
        for (TableCopy copy = byTarget.get(table);
                copy != null;
                copy = byTarget.get(copy.source().id())) all.add(copy);
        return all;
    }

    /// Returns false if a later step is known.
    boolean put(TableCopy copy) {
        if (from(copy.source().id()).filter(known -> known.step() > copy.step()).isPresent())
            return false;
        remove(copy.source().id());
        bySource.put(copy.source().id(), copy);
        byTarget.put(copy.target().id(), copy);
        return true;
    }

    /// Returns false if a later step is known.
    boolean put(TableFence fence) {
        TableFence known = fences.get(fence.table());
        if (known != null && known.step() > fence.step()) return false;
        fences.put(fence.table(), fence);
        return true;
    }

    void remove(TableId source) {
        TableCopy gone = bySource.remove(source);
        if (gone != null) byTarget.remove(gone.target().id());
    }
}
