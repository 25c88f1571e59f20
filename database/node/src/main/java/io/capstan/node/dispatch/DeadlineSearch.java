package io.capstan.node.dispatch;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.program.Deadline;
import io.capstan.kernel.program.Partitions;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.kernel.program.ShardProgram;
import io.capstan.storage.shard.DeadlineIndex;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One step of the search for the deadlines of a shard, on a reader thread. It reads small
/// partitions, and jumps to the end of large ones, where their deadlines are.
final class DeadlineSearch implements ShardProgram {
    /// After so many other rows of one partition it seeks, which costs about as much.
    private static final int MAX_WALKED_ROWS = 8;

    /// A step ends at the first of these limits, so that it keeps no thread for long.
    private static final int MAX_FOUND = 4_096;

    private static final int MAX_ROWS = 32_768;
    private static final long MAX_BYTES = 32 << 20;

    final List<DeadlineIndex.Entry> found = new ArrayList<>();

    /// Where the next step begins; null at the end of the shard.
    @Nullable Bytes next;

    private Bytes partition = Bytes.EMPTY;
    private int walked;
    private int examined;
    private long bytes;

    @Override
    public Bytes run(Bytes arguments, ProgramRows rows) {
        next = rows.keys().from();
        for (Bytes from = next; from != null && !isFull(); from = next) {
            next = null;
            walked = 0;
            rows.scan(new KeyRange(from, rows.keys().until()), this::visit);
        }
        return Bytes.EMPTY;
    }

    private boolean isFull() {
        return found.size() >= MAX_FOUND || examined >= MAX_ROWS || bytes >= MAX_BYTES;
    }

    private boolean visit(Row row) {
        Bytes key = row.key();
        if (isFull()) {
            next = key;
            return false;
        }
        examined++;
        bytes += row.value().length();
        if (Deadline.isKey(key))
            Deadline.decode(row.value())
                    .ifPresent(its -> found.add(new DeadlineIndex.Entry(its.atMillis(), key)));
        else if (key.length() >= Partitions.PREFIX_BYTES) pass(key);
        return next == null;
    }

    private void pass(Bytes key) {
        if (!Partitions.prefixOf(key).equals(partition)) {
            partition = Partitions.prefixOf(key);
            walked = 0;
        }
        if (++walked < MAX_WALKED_ROWS) return;
        Bytes first = Deadline.key(key, Bytes.EMPTY);
        if (key.compareTo(first) < 0) next = first;
    }
}
