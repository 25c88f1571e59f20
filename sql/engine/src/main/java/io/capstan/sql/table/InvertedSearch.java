package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.transaction.KeyRanges;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.PushdownMode;
import io.capstan.sql.store.RangeScan;
import io.capstan.sql.store.ScanProgram;
import io.capstan.sql.table.transaction.RowStore;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads the entries of inverted indexes until it knows a set of rows that contains all matches.
///
/// The lists of all tokens are read side by side, in rounds that double. So an intersection costs
/// about as much as its shortest list, without statistics: once that has ended, a longer one is
/// read on only while this is cheaper than fetching the rows that it might exclude.
///
/// Invariant: the result depends only on lists that were read to their end. A serializable
/// transaction has thereby read every key whose insertion could add a match.
final class InvertedSearch {
    /// With more entries in memory, or a quarter of the statement's memory, it gives up, and the
    /// table is scanned.
    private static final int MAX_ENTRIES = 1 << 20;

    private static final int ENTRY_BYTES = 112;
    private static final int FIRST_ROUND_ENTRIES = 256;

    /// Fetching a row costs about as much as reading so many entries.
    private static final int ENTRIES_PER_ROW = 8;

    /// Fetching so few rows is cheaper than another round trip.
    private static final int FEW_ROWS = 16;

    private final RowStore store;
    private final Keyspace keyspace;
    private final StatementMemory memory;
    private final Runnable checkInterrupt;
    private final long maxBytes;
    private long heldBytes;

    InvertedSearch(
            RowStore store, Keyspace keyspace, StatementMemory memory, Runnable checkInterrupt) {
        this.store = store;
        this.keyspace = keyspace;
        this.memory = memory;
        this.checkInterrupt = checkInterrupt;
        this.maxBytes = Math.min((long) MAX_ENTRIES * ENTRY_BYTES, memory.freeBytes() / 4);
    }

    /// The values of the rows' entries, ascending. Null if they are too many.
    @Nullable List<Bytes> run(TokenQuery query) {
        Part root = partOf(query);
        for (int entries = FIRST_ROUND_ENTRIES; !root.isDone && heldBytes <= maxBytes; entries *= 2)
            root.readUpTo(entries);
        memory.chargePeak(heldBytes);
        return root.rows == null ? null : root.rows.stream().sorted().toList();
    }

    private Part partOf(TokenQuery query) {
        return switch (query) {
            case TokenQuery.Entries entries -> new Lists(entries.keyPrefixes());
            case TokenQuery.AllOf all ->
                    new Intersection(all.parts().stream().map(this::partOf).toList());
            case TokenQuery.AnyOf any -> new Union(any.parts().stream().map(this::partOf).toList());
        };
    }

    private abstract static class Part {
        /// Contains all matches of this part. Null until such a set is known.
        @Nullable Set<Bytes> rows;

        /// Whether more reading is useless.
        boolean isDone;

        /// Reads on until each list has ended or has given so many entries.
        abstract void readUpTo(int entries);
    }

    private final class Lists extends Part {
        private final List<KeyRange> ranges = new ArrayList<>();
        private final Set<Bytes> found = new LinkedHashSet<>();
        private @Nullable RangeScan scan;
        private long entriesRead;

        Lists(List<Bytes> prefixes) {
            for (Bytes prefix : prefixes) ranges.add(new KeyRange(prefix, prefix.prefixEnd()));
        }

        @Override
        void readUpTo(int entries) {
            if (scan == null && !ranges.isEmpty())
                scan =
                        new RangeScan(
                                store,
                                new RangeScan.Request(
                                        keyspace,
                                        KeyRanges.union(ranges),
                                        false,
                                        FIRST_ROUND_ENTRIES,
                                        1,
                                        PushdownMode.ON));
            while (!isDone && entriesRead < entries && heldBytes <= maxBytes) {
                checkInterrupt.run();
                if (scan != null
                        && scan.next(() -> ScanProgram.NONE)
                                instanceof RangeScan.Entries(List<KvPage.Entry> page)) {
                    page.forEach(this::add);
                } else {
                    rows = found;
                    isDone = true;
                }
            }
        }

        private void add(KvPage.Entry entry) {
            entriesRead++;
            if (found.add(entry.value().compact()))
                heldBytes += ENTRY_BYTES + entry.value().length();
        }
    }

    private static final class Intersection extends Part {
        private final List<Part> unfinished;

        Intersection(List<Part> parts) {
            unfinished = new ArrayList<>(parts);
        }

        @Override
        void readUpTo(int entries) {
            for (Part part : unfinished) {
                if (rows != null && rows.size() <= FEW_ROWS) break;
                part.readUpTo(entries);
                if (part.rows == null) continue;
                if (rows == null) rows = new LinkedHashSet<>(part.rows);
                else rows.retainAll(part.rows);
            }
            unfinished.removeIf(part -> part.isDone);
            isDone =
                    unfinished.isEmpty()
                            || (rows != null
                                    && (rows.size() <= FEW_ROWS
                                            || (long) rows.size() * ENTRIES_PER_ROW
                                                    <= (long) entries * unfinished.size()));
        }
    }

    private static final class Union extends Part {
        private final List<Part> parts;

        Union(List<Part> parts) {
            this.parts = parts;
        }

        @Override
        void readUpTo(int entries) {
            for (Part part : parts) {
                if (!part.isDone) part.readUpTo(entries);
            }
            isDone = parts.stream().allMatch(part -> part.isDone);
            var all = new LinkedHashSet<Bytes>();
            for (Part part : parts) {
                if (part.rows == null) return;
                all.addAll(part.rows);
            }
            rows = all;
        }
    }
}
