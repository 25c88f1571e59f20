package io.capstan.core.request;

import io.capstan.core.shard.KeyRange;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.PageRead;
import java.util.ArrayList;
import java.util.List;

/// What a commit does in one table or shard: the reads that must still be current, and the writes.
public record ReadWriteSet(
        List<KeyRead> keyReads, List<PageRead> pageReads, List<Mutation> writes) {
    public static final ReadWriteSet EMPTY = new ReadWriteSet(List.of(), List.of(), List.of());

    public ReadWriteSet {
        keyReads = List.copyOf(keyReads);
        pageReads = List.copyOf(pageReads);
        writes = List.copyOf(writes);
    }

    /// The number of rows that a shard examines or writes for it.
    public long rows() {
        long rows = (long) keyReads.size() + writes.size();
        for (PageRead page : pageReads) rows += page.examinedRows();
        return rows;
    }

    public long bytes() {
        long bytes = 0;
        for (KeyRead read : keyReads) bytes += read.key().length();
        for (PageRead page : pageReads) bytes += bytes(page);
        for (Mutation write : writes) bytes += bytes(write);
        return bytes;
    }

    public static int bytes(Mutation write) {
        return write.key().length()
                + (write instanceof Mutation.Put put ? put.value().length() : 0);
    }

    public static int bytes(PageRead page) {
        return bytes(page.keys()) + bytes(page.routingKeys());
    }

    private static int bytes(KeyRange range) {
        return range.from().length() + range.until().length();
    }

    /// Collects a set piece by piece.
    public static final class Builder {
        private final List<KeyRead> keyReads = new ArrayList<>();
        private final List<PageRead> pageReads = new ArrayList<>();
        private final List<Mutation> writes = new ArrayList<>();

        public void add(KeyRead read) {
            keyReads.add(read);
        }

        public void add(PageRead page) {
            pageReads.add(page);
        }

        public void add(Mutation write) {
            writes.add(write);
        }

        public ReadWriteSet build() {
            return new ReadWriteSet(keyReads, pageReads, writes);
        }
    }
}
