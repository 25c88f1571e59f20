package io.capstan.storage.log;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.wire.EntryCodec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a replica's entries from the cache, or else from the segments, and checks that each record
/// is the expected entry.
final class EntryReader {
    private static final int WINDOW = 2 * Fragment.BLOCK;

    private final Disk disk;

    EntryReader(Disk disk) {
        this.disk = disk;
    }

    /// The entries from `from` until `until` (exclusive): at most `maxBytes` by weight, but at
    /// least one.
    EntryReadResult read(ReplicaLog log, long from, long until, int maxBytes) {
        if (from <= log.previousIndex())
            return new EntryReadResult.Missing(
                    "entry "
                            + from
                            + " was compacted; the log"
                            + " starts after "
                            + log.previousIndex());
        if (from > log.lastIndex() || until <= from)
            return new EntryReadResult.Missing("the log ends at " + log.lastIndex());
        long end = Math.min(until, log.lastIndex() + 1);
        List<Entry> found = new ArrayList<>();
        SegmentCursor cursor = new SegmentCursor();
        long bytes = 0;
        for (long index = from; index < end; index++) {
            Entry entry = cursor.read(log, index);
            if (entry == null)
                return found.isEmpty()
                        ? new EntryReadResult.Corrupt(
                                "entry " + index + " of " + log + " is corrupt")
                        : new EntryReadResult.Found(found);
            bytes += entry.weight();
            if (bytes > maxBytes && !found.isEmpty()) break;
            found.add(entry);
        }
        return new EntryReadResult.Found(found);
    }

    /// For several entries in their order, while their segments do not change.
    SegmentCursor newCursor() {
        return new SegmentCursor();
    }

    /// Reads entries from the cache or the segments, in the order of the entries. Returns null if a
    /// record is not the expected entry.
    final class SegmentCursor {
        private long segment;
        private @Nullable SegmentScanner scanner;

        @Nullable Entry read(ReplicaLog log, long index) {
            Entry cached = log.entries().cached(index);
            if (cached != null) return cached;
            long place = log.entries().location(index);
            SegmentScanner here = at(place);
            return here.next() instanceof ScannedRecord.Valid record
                            && record.shard() == log.key().shard()
                            && record.replica() == log.key().replica()
                    ? decoded(record, index, log.termAt(index))
                    : null;
        }

        private SegmentScanner at(long place) {
            SegmentScanner here = scanner;
            if (here == null || segment != RecordLocation.segment(place)) {
                segment = RecordLocation.segment(place);
                here = new SegmentScanner(disk, RecordLocation.segmentFile(segment), 0, WINDOW);
                scanner = here;
            }
            here.seekTo(RecordLocation.offset(place));
            return here;
        }
    }

    private static @Nullable Entry decoded(ScannedRecord.Valid record, long index, long term) {
        if (record.kind() != LogRecordKind.ENTRY && record.kind() != LogRecordKind.MOVED)
            return null;
        try {
            Entry entry = EntryCodec.INSTANCE.read(new WireReader(record.body().compact()));
            return entry.index() == index && entry.term() == term ? entry : null;
        } catch (MalformedDataException e) {
            return null;
        }
    }
}
