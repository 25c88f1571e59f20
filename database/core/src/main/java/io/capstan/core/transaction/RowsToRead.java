package io.capstan.core.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import java.util.List;
import java.util.Locale;

/// What a transaction reads with one request.
public sealed interface RowsToRead {
    record Keys(List<Bytes> keys) implements RowsToRead {
        public Keys {
            keys = List.copyOf(keys);
        }
    }

    /// At most `limit` rows in `keys`, from the routing key `start` to the end of its shard.
    record Page(KeyRange keys, Bytes start, int limit) implements RowsToRead {}

    /// The next part of a long scan, which a reader thread of one shard reads. It begins at the
    /// start of `ranges`, or at their end if it goes `backward`, and ends where that shard decides.
    ///
    /// @param keys only rows with these keys count
    /// @param ranges routing keys, ascending
    /// @param limit the most rows of the result
    /// @param maxExamined the most rows to look at
    /// @param program for the node's `RowProgramRunner`; empty for the rows themselves
    /// @param isChecked whether the answer needs the hash of its rows; the part then stays within
    ///   one of the ranges
    /// @param partners ranges of keys in which the program may look up further rows, if the shard
    ///   has all of such a range. No hash covers these rows, so a checked part has none.
    record Part(
            KeyRange keys,
            List<KeyRange> ranges,
            boolean backward,
            int limit,
            int maxExamined,
            Bytes program,
            boolean isChecked,
            List<KeyRange> partners)
            implements RowsToRead {
        /// More ranges are refused.
        public static final int MAX_RANGES = 256;

        /// A longer program is refused.
        public static final int MAX_PROGRAM_BYTES = 64 << 10;

        /// More partners are refused.
        public static final int MAX_PARTNERS = 16;

        public Part {
            ranges = List.copyOf(ranges);
            partners = List.copyOf(partners);
        }

        public Part(
                KeyRange keys,
                List<KeyRange> ranges,
                boolean backward,
                int limit,
                int maxExamined,
                Bytes program,
                boolean isChecked) {
            this(keys, ranges, backward, limit, maxExamined, program, isChecked, List.of());
        }

        /// Leaves out what is missing, as in the golden files of earlier releases.
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "Part[keys=%s, ranges=%s, backward=%s, limit=%s, maxExamined=%s, program=%s, isChecked=%s%s]",
                    keys,
                    ranges,
                    backward,
                    limit,
                    maxExamined,
                    program,
                    isChecked,
                    partners.isEmpty() ? "" : ", " + partners);
        }

        public Part withoutPartners() {
            return new Part(keys, ranges, backward, limit, maxExamined, program, isChecked);
        }

        public Part checked() {
            return new Part(keys, ranges, backward, limit, maxExamined, program, true);
        }

        public KeyRange span() {
            return KeyRanges.span(ranges);
        }

        /// Whether a shard with these bounds is the one to read it.
        public boolean beginsIn(KeyRange bounds) {
            if (!backward) return bounds.contains(ranges.getFirst().from());
            Bytes end = ranges.getLast().until();
            return end.equals(bounds.until())
                    || (!end.isEmpty() && !end.equals(bounds.from()) && bounds.contains(end));
        }
    }

    /// No rows, only whether these earlier reads would still return the same.
    record Recheck(List<KeyRead> keys, List<PageRead> pages) implements RowsToRead {
        public Recheck {
            keys = List.copyOf(keys);
            pages = List.copyOf(pages);
        }
    }
}
