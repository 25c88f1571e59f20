package io.capstan.sql.session;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.spill.RowQueue;
import io.capstan.sql.store.KvFreshness;
import io.capstan.sql.type.Values;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The rows and the command tag of a statement. A query computes its rows while they are read.
final class StatementResult {
    private static final int ROW_OVERHEAD_BYTES = 32;

    /// Further rows that wait for their reader go to a temporary file.
    private static final long MAX_HELD_BYTES = 8 << 20;

    /// The most that is computed before its reader asks for it, in the hope that it is all.
    private static final int MAX_ROWS_AHEAD = 256;

    private static final long MAX_BYTES_AHEAD = 1 << 20;

    /// The only limit where the alternative is a request to another region.
    private static final long MAX_REGIONAL_BYTES_AHEAD = 4 << 20;

    private final Deque<@Nullable Object[]> buffered = new ArrayDeque<>(1);
    private final String tag;
    private final boolean tagCountsRows;
    private @Nullable RowCursor source;
    private @Nullable RowQueue spilled;
    private @Nullable RuntimeException failure;
    private LockedRows lockedRows = LockedRows.NONE;
    private @Nullable StatementMemory memory;
    private @Nullable UnaryOperator<@Nullable Object[]> finisher;

    /// So many of the first buffered rows need no `finisher`.
    private int finishedRows;

    private long bufferedBytes;
    private long rowCount;
    private boolean locksAsFetched;
    private boolean wasCutShort;

    private StatementResult(String tag, boolean tagCountsRows, @Nullable RowCursor source) {
        this.tag = tag;
        this.tagCountsRows = tagCountsRows;
        this.source = source;
    }

    static StatementResult of(String tag) {
        return new StatementResult(tag, false, null);
    }

    static StatementResult of(String tag, List<@Nullable Object[]> rows) {
        var result = new StatementResult(tag, false, null);
        rows.forEach(result::buffer);
        return result;
    }

    /// For a statement that has changed so many rows.
    static StatementResult changed(String command, long count, List<@Nullable Object[]> returned) {
        var result = new StatementResult(command, true, null);
        result.rowCount = count;
        returned.forEach(result::buffer);
        return result;
    }

    /// Computes the first row at once, so that most failures occur while a retry is still possible.
    static StatementResult counting(String command, RowCursor rows) {
        var result = new StatementResult(command, true, rows);
        var _ = result.bufferOne();
        return result;
    }

    /// For rows that are found already and take `bytes`. Only the `firstRows` are computed ahead.
    static StatementResult lockingAsFetched(
            RowCursor rows, LockedRows locked, long bytes, int firstRows) {
        var result = new StatementResult("SELECT", true, rows);
        result.locksAsFetched = true;
        result.lockedRows = locked;
        result.bufferedBytes = bytes;
        while (result.isComputing() && result.rowCount < firstRows) {
            var _ = result.bufferOne();
        }
        return result;
    }

    /// The function gets each row when that is read.
    void finishRowsWith(UnaryOperator<@Nullable Object[]> function) {
        finisher = function;
    }

    /// Applies the function to the first rows now, as far as memory holds them.
    void finishFirst(int count, UnaryOperator<@Nullable Object[]> function) {
        List<@Nullable Object[]> finished = new ArrayList<>();
        for (long bytes = 0;
                finished.size() < count && bytes < MAX_HELD_BYTES && !buffered.isEmpty(); ) {
            bufferedBytes -= sizeBytes(buffered.getFirst());
            finished.add(function.apply(buffered.removeFirst()));
            long size = sizeBytes(finished.getLast());
            bytes += size;
            bufferedBytes += size;
        }
        finished.reversed().forEach(buffered::addFirst);
        finishedRows = finished.size();
    }

    @Nullable Object @Nullable [] next() {
        @Nullable Object[] row = take();
        if (row == null || finisher == null) return row;
        if (finishedRows > 0) {
            finishedRows--;
            return row;
        }
        try {
            return finisher.apply(row);
        } catch (RuntimeException error) {
            // After ROLLBACK TO, the reader must not go on without this row.
            close();
            failure = error;
            throw error;
        }
    }

    private @Nullable Object @Nullable [] take() {
        while (!buffered.isEmpty() && lockedRows.nextIsChanged()) {
            bufferedBytes -= sizeBytes(buffered.removeFirst());
            rowCount--;
            if (finishedRows > 0) finishedRows--;
        }
        if (!buffered.isEmpty()) {
            bufferedBytes -= sizeBytes(buffered.getFirst());
            return buffered.removeFirst();
        }
        if (spilled != null && !spilled.isEmpty()) return spilled.next();
        if (failure != null) throw failure;
        return pull();
    }

    /// For a result that is buffered completely.
    void skipChanged(LockedRows locked) {
        lockedRows = locked;
    }

    LockedRows lockedRows() {
        return lockedRows;
    }

    boolean hasUnreadRows() {
        return source != null || !buffered.isEmpty() || (spilled != null && !spilled.isEmpty());
    }

    /// Reads and discards the remaining rows.
    void skipAll() {
        boolean more = true;
        while (more) more = next() != null;
    }

    String tag() {
        return tagCountsRows ? tag + " " + rowCount : tag;
    }

    /// The number that ends the tag, or 0.
    long rowCount() {
        if (tagCountsRows) return rowCount;
        int start = tag.length();
        while (start > 0 && Character.isDigit(tag.charAt(start - 1))) start--;
        return start == tag.length() ? 0 : Long.parseLong(tag, start, tag.length(), 10);
    }

    long bufferedBytes() {
        return bufferedBytes;
    }

    /// Whether rows are still to be computed.
    boolean isComputing() {
        return source != null;
    }

    /// Lets [#bufferAll] fail if the node has no room.
    void chargeTo(StatementMemory statement) {
        memory = statement;
    }

    /// Computes a few more rows while the snapshot is unsettled. The reader gets an error only when
    /// it reaches that row.
    void computeAhead(KvFreshness freshness) {
        try {
            while (source != null
                    && ((buffered.size() < MAX_ROWS_AHEAD && bufferedBytes < MAX_BYTES_AHEAD)
                            || (bufferedBytes < MAX_REGIONAL_BYTES_AHEAD
                                    && freshness.hasDistantLeaders()))
                    && freshness.isUnsettled()) {
                var _ = bufferOne();
            }
        } catch (SqlException error) {
            failRest(() -> error);
        }
    }

    /// Computes all remaining rows now.
    void bufferAll(long limitBytes) {
        while (source != null) {
            long bytes = bufferOne();
            if (memory != null) memory.adjust(bytes);
            if (bufferedBytes > limitBytes && buffered.size() > 1) {
                throw new SqlException(SqlState.OUT_OF_MEMORY, "out of memory")
                        .withDetail(
                                "The unread rows of a result need more than"
                                        + " capstan.statement_memory.")
                        .withHint(
                                "Read a large result within its transaction, before the next"
                                        + " statement.");
            }
        }
    }

    /// Like [#bufferAll], but spills where that would need much memory.
    void holdAll(long limitBytes) {
        if (locksAsFetched) return;
        StatementMemory statement = memory;
        if (statement == null || !statement.canSpill()) {
            bufferAll(limitBytes);
            return;
        }
        while (source != null && bufferedBytes < Math.min(limitBytes / 2, MAX_HELD_BYTES))
            statement.adjust(bufferOne());
        if (source == null) return;
        RowQueue queue = new RowQueue(statement);
        spilled = queue;
        for (@Nullable Object[] row = pull(); row != null; row = pull()) queue.add(row);
    }

    /// If rows are still to be computed, the reader gets this error in their place.
    void failRest(Supplier<RuntimeException> error) {
        if (source != null) failure = error.get();
        source = null;
    }

    /// If rows are still unread, the reader gets this error in their place.
    void discardRest(Supplier<RuntimeException> error) {
        if (hasUnreadRows()) failure = error.get();
        close();
    }

    /// Whether its reader has got every row, also if it is closed.
    boolean wasReadCompletely() {
        return !wasCutShort && !hasUnreadRows();
    }

    void close() {
        wasCutShort |= hasUnreadRows();
        if (spilled != null) spilled.close();
        source = null;
        buffered.clear();
        bufferedBytes = 0;
    }

    /// Returns the size of the row.
    private long bufferOne() {
        long before = bufferedBytes;
        @Nullable Object[] row = pull();
        if (row != null) buffer(row);
        return bufferedBytes - before;
    }

    private void buffer(@Nullable Object[] row) {
        buffered.add(row);
        bufferedBytes += sizeBytes(row);
    }

    static long sizeBytes(@Nullable Object[] row) {
        long bytes = ROW_OVERHEAD_BYTES;
        for (Object value : row) bytes += Values.sizeBytes(value);
        return bytes;
    }

    private @Nullable Object @Nullable [] pull() {
        @Nullable Object[] row = source == null ? null : source.next();
        if (row == null) source = null;
        else rowCount++;
        return row;
    }
}
