package io.capstan.storage.log;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.kernel.port.Disk;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads a sequence of segments and groups their records into batches.
final class BatchScanner {
    private final Disk disk;
    private final List<Long> files;
    private int file = -1;
    private @Nullable SegmentScanner scanner;
    private @Nullable ScannedRecord peeked;
    private long peekedStart;
    private long lastNumber;

    /// `files`: the numbers of the segments, ascending.
    BatchScanner(Disk disk, List<Long> files) {
        this.disk = disk;
        this.files = files;
    }

    /// The header of a segment; empty if it cannot be read.
    static Optional<SegmentHeader> readSegmentHeader(Disk disk, long segment) {
        SegmentScanner scanner =
                new SegmentScanner(disk, RecordLocation.segmentFile(segment), 0, Fragment.BLOCK);
        return scanner.next() instanceof ScannedRecord.Valid first
                        && first.kind() == LogRecordKind.BATCH
                        && scanner.next() instanceof ScannedRecord.Valid second
                ? segmentHeaderIn(second)
                : Optional.empty();
    }

    private static Optional<SegmentHeader> segmentHeaderIn(ScannedRecord.Valid record) {
        ScannedBatch alone = new ScannedBatch(0, 0, null, 1);
        alone.add(record);
        return alone.segmentHeader();
    }

    /// The highest number that this batch or any later one reports as durable.
    static long highestDurableClaim(Disk disk, List<Long> files, ScannedBatch batch) {
        long claim = batch.header().map(BatchHeader::durable).orElse(0L);
        for (long number : files) {
            if (number < batch.segment()) continue;
            long from = number == batch.segment() ? batch.start() : 0;
            SegmentScanner rest =
                    new SegmentScanner(disk, RecordLocation.segmentFile(number), from);
            for (ScannedRecord met = rest.next(); met != null; met = rest.next())
                claim = Math.max(claim, header(met).map(BatchHeader::durable).orElse(0L));
        }
        return claim;
    }

    /// The next batch, or null at the end of the last segment.
    @Nullable ScannedBatch next() {
        ScannedRecord first = peek();
        SegmentScanner here = scanner;
        if (first == null || here == null) return null;
        BatchHeader header = header(first).orElse(null);
        ScannedBatch batch =
                new ScannedBatch(
                        files.get(file),
                        peekedStart,
                        header,
                        header == null ? lastNumber + 1 : header.number());
        peeked = null;
        if (header == null) batch.add(first);
        else here.startChain(header.previousChain(), header.number());
        readRecords(batch, here);
        lastNumber = batch.number();
        return batch;
    }

    private void readRecords(ScannedBatch batch, SegmentScanner here) {
        batch.endsAt(here.position(), here.chain());
        while (!batch.isComplete()) {
            long start = here.position();
            ScannedRecord met = here.next();
            if (met == null) return;
            if (header(met).isPresent()) {
                peeked = met;
                peekedStart = start;
                return;
            }
            batch.add(met);
            batch.endsAt(here.position(), here.chain());
        }
    }

    private @Nullable ScannedRecord peek() {
        while (peeked == null) {
            SegmentScanner here = scanner;
            if (here != null) {
                peekedStart = here.position();
                peeked = here.next();
                if (peeked != null) break;
            }
            if (++file >= files.size()) return null;
            scanner = new SegmentScanner(disk, RecordLocation.segmentFile(files.get(file)), 0);
        }
        return peeked;
    }

    private static Optional<BatchHeader> header(ScannedRecord met) {
        if (!(met instanceof ScannedRecord.Valid record) || record.kind() != LogRecordKind.BATCH)
            return Optional.empty();
        try {
            return Optional.of(BatchHeader.read(new WireReader(record.body())));
        } catch (MalformedDataException e) {
            return Optional.empty();
        }
    }
}
