package io.capstan.server.port.store;

import io.capstan.kernel.port.KvBatch;
import java.util.ArrayList;
import java.util.List;

/// Batches that are written to the store as one, with an index for the reads until then.
///
/// A write only appends. A read first sorts what was appended since the last read into a *run*, and
/// merges runs of similar size. For example, 100 new changes and runs of 150, 400 and 5,000 give
/// runs of 650 and 5,000. So a read searches only a few runs, and loads without reads need no
/// index.
///
/// Only the host's loop appends and reads. Another thread gets [#changes] after the last append.
final class WriteBuffer {
    private final PackedChanges changes = new PackedChanges();

    /// The oldest first; each is more than twice as large as the next.
    private final List<SortedChanges> runs = new ArrayList<>();

    private PackedChanges.Position endOfRuns = PackedChanges.Position.FIRST;

    /// The batch must not delete a range.
    void append(KvBatch batch) {
        changes.append(batch);
    }

    KvBatch changes() {
        return changes.unpack(PackedChanges.Position.FIRST);
    }

    boolean isEmpty() {
        return changes.end().equals(PackedChanges.Position.FIRST);
    }

    long bytes() {
        return changes.bytes();
    }

    /// Adds its runs to `newestFirst`.
    void addRunsTo(List<SortedChanges> newestFirst) {
        if (!endOfRuns.equals(changes.end())) sortNewChanges();
        for (int index = runs.size() - 1; index >= 0; index--) newestFirst.add(runs.get(index));
    }

    private void sortNewChanges() {
        SortedChanges run = SortedChanges.of(changes.unpack(endOfRuns).changes());
        endOfRuns = changes.end();
        while (!runs.isEmpty() && runs.getLast().size() <= 2 * run.size())
            run = run.over(runs.removeLast());
        runs.add(run);
    }
}
