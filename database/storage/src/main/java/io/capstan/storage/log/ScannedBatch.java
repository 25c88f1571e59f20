package io.capstan.storage.log;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The records found between one batch's header and the next.
///
/// `number` comes from the header. Without a header it comes from the records or, if there are
/// none, is the expected number.
final class ScannedBatch {
    private final long segment;
    private final long start;
    private final @Nullable BatchHeader header;
    private final List<ScannedRecord.Valid> validRecords = new ArrayList<>();
    private final List<ScannedRecord.Corrupt> corruptRecords = new ArrayList<>();
    private long number;
    private boolean unreadable;
    private int chain;
    private long end;

    ScannedBatch(long segment, long start, @Nullable BatchHeader header, long number) {
        this.segment = segment;
        this.start = start;
        this.header = header;
        this.number = number;
    }

    /// Adds the next item found.
    void add(ScannedRecord met) {
        switch (met) {
            case ScannedRecord.Valid record -> {
                validRecords.add(record);
                inferNumber(record.batch());
            }
            case ScannedRecord.Corrupt record -> {
                corruptRecords.add(record);
                inferNumber(record.batch());
            }
            case ScannedRecord.Unreadable stretch -> unreadable |= stretch.offset() >= 0;
        }
    }

    private void inferNumber(int low) {
        if (header == null && validRecords.size() + corruptRecords.size() == 1)
            number += low - (int) number;
    }

    void endsAt(long offset, int chainThere) {
        end = offset;
        chain = chainThere;
    }

    /// Whether all records that the header announces have been found.
    boolean isComplete() {
        return header != null && validRecords.size() == header.records();
    }

    boolean isWhole() {
        return isComplete()
                && corruptRecords.isEmpty()
                && !unreadable
                && header != null
                && header.chain() == chain;
    }

    /// Whether the owner of every missing record is known.
    boolean ownersAreKnown() {
        return header != null
                && !unreadable
                && validRecords.size() + corruptRecords.size() >= header.records();
    }

    long segment() {
        return segment;
    }

    long start() {
        return start;
    }

    long end() {
        return end;
    }

    long number() {
        return number;
    }

    Optional<BatchHeader> header() {
        return Optional.ofNullable(header);
    }

    List<ScannedRecord.Valid> validRecords() {
        return validRecords;
    }

    List<ScannedRecord.Corrupt> corruptRecords() {
        return corruptRecords;
    }

    /// The segment's header, if this is the first batch of a segment.
    Optional<SegmentHeader> segmentHeader() {
        if (validRecords.isEmpty() || validRecords.getFirst().kind() != LogRecordKind.SEGMENT)
            return Optional.empty();
        try {
            return Optional.of(SegmentHeader.read(new WireReader(validRecords.getFirst().body())));
        } catch (MalformedDataException e) {
            return Optional.empty();
        }
    }
}
