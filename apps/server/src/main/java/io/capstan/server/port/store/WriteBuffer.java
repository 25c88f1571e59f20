package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvBlock;
import java.util.ArrayList;
import java.util.List;

/// Batches that are written to the store as one, with an index for the reads until then.
///
/// A write only appends. A read first sorts what was appended since the last read into a *run*, and
/// merges runs of similar size. For example, 100 new changes and runs of 150, 400 and 5,000 give
/// runs of 650 and 5,000. So a read searches only a few runs, and loads without reads need no
/// index. A lookup of one row first asks a [StemFilter], and mostly needs no run.
///
/// Only the host's loop appends; between two appends, several loops may read. Another thread gets
/// [#changes] after the last append.
///
/// Large blocks stay as they are, beneath the single changes.
final class WriteBuffer {
    /// A smaller block is not worth its place in the index of blocks.
    private static final long MIN_BLOCK_BYTES = 16 << 10;

    private final PackedChanges changes = new PackedChanges();
    private final StemFilter stems = new StemFilter(changes);

    /// The oldest first; each is more than twice as large as the next.
    private final List<SortedChanges> runs = new ArrayList<>();

    /// Written after the runs, so a reader that finds it at the end needs no lock.
    private volatile PackedChanges.Position endOfRuns = PackedChanges.Position.FIRST;

    private SortedBlocks blocks = SortedBlocks.NONE;

    /// They take effect before all its other changes.
    final List<KvBatch.Change.DeleteRange> deletedRanges = new ArrayList<>();

    /// Only the first batch may delete ranges.
    void append(KvBatch batch) {
        if (batch.deletesRange()) changes.append(takeRanges(batch));
        else if (batch.blocks().isEmpty()) changes.append(batch);
        else changes.append(takeBlocks(batch));
    }

    /// Returns the other changes, and the blocks that are small or overlap an earlier one.
    private KvBatch takeBlocks(KvBatch batch) {
        KvBatch rest = new KvBatch();
        for (KvBlock block : batch.blocks()) {
            SortedBlocks more = block.bytes() < MIN_BLOCK_BYTES ? null : blocks.with(block);
            if (more == null) rest.putAll(block);
            else blocks = more;
        }
        rest.addAll(batch.withoutBlocks());
        return rest;
    }

    /// Returns the other changes, without those that a later range deletes.
    private KvBatch takeRanges(KvBatch batch) {
        for (KvBatch.Change change : batch.changes())
            if (change instanceof KvBatch.Change.DeleteRange range) deletedRanges.add(range);
        KvBatch rest = new KvBatch();
        int passed = 0;
        for (KvBatch.Change change : batch.changes()) {
            switch (change) {
                case KvBatch.Change.DeleteRange _ -> passed++;
                case KvBatch.Change.Delete(Bytes key) -> rest.delete(key);
                case KvBatch.Change.Put(Bytes key, Bytes value) -> {
                    if (!isDeleted(key, passed)) rest.put(key, value);
                }
            }
        }
        return rest;
    }

    private boolean isDeleted(Bytes key, int firstRange) {
        for (int i = firstRange; i < deletedRanges.size(); i++)
            if (deletedRanges.get(i).contains(key)) return true;
        return false;
    }

    KvBatch changes() {
        KvBatch rest = changes.unpack(PackedChanges.Position.FIRST);
        if (deletedRanges.isEmpty() && blocks.size() == 0) return rest;
        KvBatch all = new KvBatch();
        deletedRanges.forEach(range -> all.deleteRange(range.from(), range.until()));
        blocks.blocks().forEach(each -> all.putAll(each.block()));
        all.addAll(rest);
        return all;
    }

    boolean isEmpty() {
        return changes.end().equals(PackedChanges.Position.FIRST)
                && deletedRanges.isEmpty()
                && blocks.size() == 0;
    }

    /// Those of its single changes.
    long bytes() {
        return changes.bytes();
    }

    long blockBytes() {
        return blocks.bytes();
    }

    /// False only if it has no version of the row in this range, and deletes none.
    boolean mayChangeRow(Bytes from, Bytes until) {
        return !deletedRanges.isEmpty() || stems.mayContain(from) || blocks.mayHave(from, until);
    }

    /// Adds its runs to `newestFirst`.
    void addRunsTo(List<SortedChanges> newestFirst) {
        if (!endOfRuns.equals(changes.end())) sortNewChanges();
        for (int index = runs.size() - 1; index >= 0; index--) newestFirst.add(runs.get(index));
        if (blocks.size() > 0) newestFirst.add(blocks);
    }

    private synchronized void sortNewChanges() {
        if (endOfRuns.equals(changes.end())) return;
        SortedChanges run = SortedChanges.of(changes.unpack(endOfRuns).changes());

        while (!runs.isEmpty() && runs.getLast().size() <= 2 * run.size())
            run = run.over(runs.removeLast());
        runs.add(run);
        endOfRuns = changes.end();
    }
}
