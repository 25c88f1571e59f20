package io.capstan.sql.spill;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.memory.BlockFile;
import io.capstan.sql.store.KvPage;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Sorts any number of encoded rows or index entries by their keys; equal keys come in any order.
/// It works like a [RowSorter], but keeps no object for an entry.
public final class EntrySorter {
    /// A run is written as rows that each hold many entries, and about fill a block.
    private static final int PAGE_BYTES = BlockFile.BLOCK_BYTES - 32;

    /// Entries in the order of their keys.
    @FunctionalInterface
    public interface Cursor {
        /// Null at the end. An entry shares its array with its neighbours.
        KvPage.@Nullable Entry next();
    }

    private final MemoryBudget memory;
    private final SortedRuns<KvPage.Entry> runs;
    private PackedEntries entries = new PackedEntries();

    public EntrySorter(MemoryBudget owner) {
        memory = owner.newShare();
        runs =
                new SortedRuns<>(
                        (one, other) -> one.key().compareTo(other.key()),
                        new InPages(),
                        owner,
                        memory);
    }

    public void addAll(List<KvPage.Entry> batch) {
        for (KvPage.Entry entry : batch) {
            entries.add(entry);
            long unreserved = entries.heapBytes() - memory.reservedBytes();
            if (unreserved < PAGE_BYTES / 8 && !entries.isFull()) continue;
            memory.adjust(unreserved);
            if (entries.isFull() || memory.isFull()) runs.add(sortedInMemory()::next);
        }
    }

    /// Call it once, after the last entry.
    public Cursor sorted() {
        if (runs.isEmpty()) return sortedInMemory();
        if (entries.count() > 0) runs.add(sortedInMemory()::next);
        return runs.merged()::next;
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

    private static final class InPages implements SortedRuns.Format<KvPage.Entry> {
        @Override
        public void write(SortedRuns.Source<KvPage.Entry> sorted, RowFile run) {
            var page = new WireWriter(PAGE_BYTES);
            for (KvPage.Entry entry = sorted.next(); entry != null; entry = sorted.next()) {
                if (page.size() + entry.key().length() + entry.value().length() > PAGE_BYTES)
                    endPage(page, run);
                page.bytes(entry.key()).bytes(entry.value());
            }
            endPage(page, run);
        }

        private static void endPage(WireWriter page, RowFile run) {
            if (page.size() > 0) run.add(new Object[] {page.view(0)});
            page.clear();
        }

        @Override
        public SortedRuns.Source<KvPage.Entry> read(RowFile run) {
            RowFile.Reader pages = run.readFrom(0);
            return new SortedRuns.Source<>() {
                private WireReader page = new WireReader(Bytes.EMPTY);

                @Override
                public KvPage.@Nullable Entry next() {
                    if (page.remaining() == 0) {
                        if (!pages.advance()) return null;
                        page = new WireReader((Bytes) Objects.requireNonNull(pages.lastValue()));
                    }
                    return new KvPage.Entry(page.bytes(), page.bytes());
                }
            };
        }
    }
}
