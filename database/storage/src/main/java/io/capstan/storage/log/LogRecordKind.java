package io.capstan.storage.log;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The kind of a log record. The numbers are part of the format and never change; they follow the
/// order of the constants.
enum LogRecordKind {
    /// The first record of a batch: [BatchHeader].
    BATCH(1),
    /// The header of a segment: [SegmentHeader]. Only in a segment's first batch, followed by the
    /// [#CHECKPOINT] of every replica.
    SEGMENT(2),
    /// The whole state of a replica's log except its entries; it replaces all earlier records.
    CHECKPOINT(3),
    /// The next entry of its replica's log.
    ENTRY(4),
    /// An entry that was written again, so that the segment with its first copy can be deleted.
    MOVED(5),
    HARD_STATE(6),
    TRUNCATE(7),
    COMPACT(8),
    /// Entries up to an index were removed: the entry before the first one has this index and term.
    BASE(9),
    RESET(10),
    /// The replica was closed permanently; its id is never opened here again.
    CLOSE(11),
    /// Segments below a number are about to be deleted.
    TRIM(12);

    private static final List<LogRecordKind> ALL = List.of(values());

    private final int number;

    LogRecordKind(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    static @Nullable LogRecordKind of(int number) {
        return number > 0 && number <= ALL.size() ? ALL.get(number - 1) : null;
    }
}
