package io.capstan.sql.spill;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.memory.BlockFile;
import io.capstan.sql.store.KvPage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Sorts any number of encoded rows or index entries by their keys; equal keys come in any order.
/// It works like a [RowSorter], but keeps no object for an entry.
public final class EntrySorter {
    private static final int MAX_MERGED_RUNS = 256;

    /// A run is written as rows that each hold many entries, and about fill a block.
    private static final int PAGE_BYTES = BlockFile.BLOCK_BYTES - 32;

    /// Entries in the order of their keys.
    @FunctionalInterface
    public interface Cursor {
        /// Null at the end. An entry shares its array with its neighbours.
        KvPage.@Nullable Entry next();
    }

    private final MemoryBudget owner;
    private final MemoryBudget memory;
    private final Deque<RowFile> runs = new ArrayDeque<>();
    private PackedEntries entries = new PackedEntries();

    public EntrySorter(MemoryBudget owner) {
        this.owner = owner;
        memory = owner.newShare();
    }

    public void addAll(List<KvPage.Entry> batch) {
        for (KvPage.Entry entry : batch) {
            entries.add(entry);
            long unreserved = entries.heapBytes() - memory.reservedBytes();
            if (unreserved >= PAGE_BYTES / 8) memory.adjust(unreserved);
            if (entries.isFull() || memory.isFull()) runs.add(write(sortedInMemory()));
        }
    }

    /// Call it once, after the last entry.
    public Cursor sorted() {
        if (runs.isEmpty()) return sortedInMemory();
        if (entries.count() > 0) runs.add(write(sortedInMemory()));
        while (true) {
            Cursor merged = merge(takeMergeableRuns());
            if (runs.isEmpty()) return merged;
            runs.add(write(merged));
        }
    }

    private Cursor sortedInMemory() {
        PackedEntries all = entries;
        entries = new PackedEntries();
        all.sort();
        return new Cursor() {
            private int next;

            @Override
            public KvPage.@Nullable Entry next() {
                if (next < all.count()) return all.get(next++);
                memory.releaseAll();
                return null;
            }
        };
    }

    private RowFile write(Cursor sorted) {
        var run = new RowFile(owner);
        var page = new WireWriter(PAGE_BYTES);
        for (KvPage.Entry entry = sorted.next(); entry != null; entry = sorted.next()) {
            if (page.size() + entry.key().length() + entry.value().length() > PAGE_BYTES)
                endPage(page, run);
            page.bytes(entry.key()).bytes(entry.value());
        }
        endPage(page, run);
        run.flush();
        return run;
    }

    private static void endPage(WireWriter page, RowFile run) {
        if (page.size() > 0) run.add(new Object[] {page.view(0)});
        page.clear();
    }

    /// At least two, if there are so many.
    private List<RowFile> takeMergeableRuns() {
        List<RowFile> taken = new ArrayList<>();
        long leftBytes = memory.freeBytes() / 4;
        while (!runs.isEmpty() && taken.size() < MAX_MERGED_RUNS) {
            leftBytes -= runs.getFirst().readerBytes();
            if (leftBytes < 0 && taken.size() >= 2) break;
            taken.add(runs.removeFirst());
        }
        return taken;
    }

    /// Deletes the runs once it has returned their last entry.
    private Cursor merge(List<RowFile> inputs) {
        var heads = new PriorityQueue<Head>();
        for (RowFile run : inputs) {
            memory.adjust(run.readerBytes());
            new Head(run).advanceInto(heads);
        }
        return () -> {
            Head first = heads.poll();
            if (first == null) return null;
            var entry = new KvPage.Entry(first.key, first.page.raw(first.page.varintAsInt()));
            first.advanceInto(heads);
            return entry;
        };
    }

    /// The first entry of a run that the merge has not returned yet. Its value is next in the page.
    private final class Head implements Comparable<Head> {
        private final RowFile run;
        private final RowFile.Reader pages;
        private WireReader page = new WireReader(Bytes.EMPTY);
        private Bytes key = Bytes.EMPTY;

        Head(RowFile run) {
            this.run = run;
            pages = run.readFrom(0);
        }

        void advanceInto(PriorityQueue<Head> heads) {
            if (page.remaining() == 0) {
                if (!pages.advance()) {
                    memory.adjust(-run.readerBytes());
                    run.delete();
                    return;
                }
                page = new WireReader((Bytes) Objects.requireNonNull(pages.lastValue()));
            }
            key = page.raw(page.varintAsInt());
            heads.add(this);
        }

        @Override
        public int compareTo(Head other) {
            return key.compareTo(other.key);
        }
    }
}
