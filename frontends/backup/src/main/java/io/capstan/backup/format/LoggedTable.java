package io.capstan.backup.format;

import io.capstan.core.feed.FeedCursor;
import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;

/// What a [Segment] knows of one table.
///
/// @param table its name and policy at the segment's end, without rows
/// @param earlierName its name at the segment's start; empty if it is new
/// @param namedAt if the names differ: a time by which it had the new one
/// @param isDropped whether it was dropped, or replaced by a copy, within the segment
/// @param history empty for a table that the log does not follow
public record LoggedTable(
        TableId id,
        SavedTable table,
        String earlierName,
        HybridTime namedAt,
        boolean isDropped,
        Optional<History> history) {
    private static final int NO_HISTORY = 0;
    private static final int ORDERED_HISTORY = 1;
    private static final int MERGED_HISTORY = 2;

    /// This segment and those before it have every change after `since` and up to `reached`.
    ///
    /// @param isScanned whether they also have the rows as of `since`, as changes of that time
    /// @param reached [HybridTime#ZERO] until that scan has ended
    /// @param merged present for an available table of SQL
    public record History(
            HybridTime since, boolean isScanned, HybridTime reached, Optional<Merged> merged) {
        public History(HybridTime since, boolean isScanned, HybridTime reached) {
            this(since, isScanned, reached, Optional.empty());
        }

        /// The first time that it can cover.
        public HybridTime start() {
            return merged.map(Merged::wholeFrom).orElse(since);
        }

        public boolean covers(HybridTime time) {
            return !start().isAfter(time) && !time.isAfter(reached);
        }
    }

    /// The changes of such a table are the states of its rows at one replica, and may skip some.
    ///
    /// @param wholeFrom the time of the newest write that the log has met before it had all old
    ///   rows. That row may have no earlier state in the log.
    public record Merged(FeedCursor cursor, HybridTime wholeFrom) {}

    public boolean isMerged() {
        return history.flatMap(History::merged).isPresent();
    }

    public boolean mayBeCreatedAfter(HybridTime time) {
        return earlierName.isEmpty() && namedAt.isAfter(time);
    }

    public SavedTable asOf(HybridTime time) {
        return !earlierName.isEmpty() && namedAt.isAfter(time)
                ? table.withName(earlierName)
                : table;
    }

    void write(WireWriter out) {
        ManifestFile.writeTable(out.varint(id.value()), table);
        table.needs().write(out);
        out.text(earlierName)
                .i64(namedAt.value())
                .bool(isDropped)
                .u8(
                        isMerged()
                                ? MERGED_HISTORY
                                : history.isPresent() ? ORDERED_HISTORY : NO_HISTORY);
        history.ifPresent(
                its -> out.i64(its.since.value()).bool(its.isScanned).i64(its.reached.value()));
        history.flatMap(History::merged)
                .ifPresent(its -> out.bytes(its.cursor.encode()).i64(its.wholeFrom.value()));
    }

    static LoggedTable read(WireReader in) {
        return new LoggedTable(
                new TableId(in.varint()),
                ManifestFile.readTable(in, 2),
                in.text(),
                new HybridTime(in.i64()),
                in.bool(),
                readHistory(in));
    }

    private static Optional<History> readHistory(WireReader in) {
        int kind = in.u8();
        if (kind == NO_HISTORY) return Optional.empty();
        return Optional.of(
                new History(
                        new HybridTime(in.i64()),
                        in.bool(),
                        new HybridTime(in.i64()),
                        kind == MERGED_HISTORY
                                ? Optional.of(
                                        new Merged(
                                                FeedCursor.decode(in.bytes().compact()),
                                                new HybridTime(in.i64())))
                                : Optional.empty()));
    }
}
