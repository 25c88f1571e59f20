package io.capstan.core.request;

import io.capstan.core.field.Fields;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.PageRead;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What a commit does in one table or shard: the reads that must still be current, and the writes.
///
/// [TransactionCommand] declares the tags of the fields.
public record ReadWriteSet(
        List<KeyRead> keyReads, List<PageRead> pageReads, List<Mutation> writes, Fields fields) {
    public static final ReadWriteSet EMPTY = new ReadWriteSet(List.of(), List.of(), List.of());

    public ReadWriteSet {
        keyReads = List.copyOf(keyReads);
        pageReads = List.copyOf(pageReads);
        writes = List.copyOf(writes);
    }

    public ReadWriteSet(List<KeyRead> keyReads, List<PageRead> pageReads, List<Mutation> writes) {
        this(keyReads, pageReads, writes, Fields.NONE);
    }

    public ReadWriteSet withFields(Fields other) {
        return new ReadWriteSet(keyReads, pageReads, writes, other);
    }

    /// The places in `keyReads` of the [reads that need their
    /// lock][TransactionCommand#NEEDED_LOCKS].
    public BitSet neededLocks() {
        return fields.get(TransactionCommand.NEEDED_LOCKS).orElseGet(BitSet::new);
    }

    /// Adds each read of a key, with its need for a lock, to the set that `target` chooses.
    public void divideKeyReads(Function<KeyRead, Builder> target) {
        if (fields.isEmpty()) {
            for (KeyRead read : keyReads) target.apply(read).add(read);
            return;
        }
        BitSet needed = neededLocks();
        for (int i = 0; i < keyReads.size(); i++)
            target.apply(keyReads.get(i)).add(keyReads.get(i), needed.get(i));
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

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "ReadWriteSet[keyReads=%s, pageReads=%s, writes=%s%s]",
                keyReads,
                pageReads,
                writes,
                fields.asLastComponent());
    }

    /// Collects a set piece by piece.
    public static final class Builder {
        private final List<KeyRead> keyReads = new ArrayList<>();
        private final List<PageRead> pageReads = new ArrayList<>();
        private final List<Mutation> writes = new ArrayList<>();
        private @Nullable BitSet neededLocks;

        public void add(KeyRead read) {
            keyReads.add(read);
        }

        public void add(KeyRead read, boolean needsLock) {
            if (needsLock) {
                if (neededLocks == null) neededLocks = new BitSet();
                neededLocks.set(keyReads.size());
            }
            keyReads.add(read);
        }

        public void add(PageRead page) {
            pageReads.add(page);
        }

        public void add(Mutation write) {
            writes.add(write);
        }

        public ReadWriteSet build() {
            return new ReadWriteSet(
                    keyReads,
                    pageReads,
                    writes,
                    neededLocks == null
                            ? Fields.NONE
                            : Fields.NONE.with(TransactionCommand.NEEDED_LOCKS, neededLocks));
        }
    }
}
