package io.capstan.sql.spill;

import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.relation.RowCursor;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A hash table in the temporary file: the rows in the order of their keys' hashes, and in memory
/// the first hash of each page. A lookup reads one page, or more if the key has many rows.
public final class HashedRowFile {
    private final RowFile file;
    private long[] firstHashes = new long[16];

    public HashedRowFile(HashSorter rows, MemoryBudget owner) {
        file = new RowFile(owner);
        RowCursor sorted = rows.sorted();
        for (var row = sorted.next(); row != null; row = sorted.next()) {
            if (!file.add(row)) continue;
            int page = file.pageCount();
            if (page == firstHashes.length) {
                owner.adjust((long) Long.BYTES * page);
                firstHashes = Arrays.copyOf(firstHashes, 2 * page);
            }
            firstHashes[page] = HashSorter.lastValue(row);
        }
        file.flush();
        owner.adjust(file.readerBytes());
    }

    /// The rows of this key in their order, among those of other keys with the same hash.
    public Rows candidates(List<@Nullable Object> key) {
        long hash = HashSorter.hash(key);
        int low = 0;
        for (int high = file.pageCount() - 1; low < high; ) {
            int middle = (low + high + 1) >>> 1;
            if (firstHashes[middle] < hash) low = middle;
            else high = middle - 1;
        }
        return new Rows(file.readFrom(low), hash, hash);
    }

    public Rows all() {
        return new Rows(file.readFrom(0), Long.MIN_VALUE, Long.MAX_VALUE);
    }

    /// Rows, each with a further value appended.
    public static final class Rows implements RowCursor {
        private final RowFile.Reader reader;
        private final long lowestHash;
        private final long highestHash;

        private Rows(RowFile.Reader reader, long lowestHash, long highestHash) {
            this.reader = reader;
            this.lowestHash = lowestHash;
            this.highestHash = highestHash;
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            while (reader.advance()) {
                long hash = (Long) Objects.requireNonNull(reader.lastValue());
                if (hash >= lowestHash) return hash <= highestHash ? reader.row() : null;
            }
            return null;
        }

        /// The place of the latest row in the file.
        public long number() {
            return reader.number();
        }
    }
}
