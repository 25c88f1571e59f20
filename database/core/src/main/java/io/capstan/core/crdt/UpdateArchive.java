package io.capstan.core.crdt;

import io.capstan.core.time.Dot;
import io.capstan.core.time.VectorClock;
import io.capstan.core.wire.DotCodec;
import io.capstan.core.wire.VectorClockCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a row knows of the records that it has moved to [ArchiveRows]. While a replica is away, a
/// record must outlive its deadline, since that replica may have a second copy. No update looks
/// such a record up: no coordinator accepts its request any more.
///
/// A join cannot see the archive. If it meets a copy that is old enough to have a twin there, the
/// state is *unchecked* until a [DuplicateSearch] has brought all duplicated updates back into the
/// row.
///
/// Invariants
/// 1. If two copies of an update are in a state's clock and no record in the row has both,
///    [#unchecked] covers them.
/// 2. An unchecked state forgets nothing, and is shown to no reader.
final class UpdateArchive {
    /// The chunks that one replica has written, numbered from 0.
    ///
    /// @param last the event that wrote the last one, at `writtenMillis`
    /// @param copies covers the events of all its records
    /// @param untilMillis no coordinator has accepted any of them later
    record Series(
            Dot last,
            long writtenMillis,
            int chunks,
            long records,
            long bytes,
            VectorClock copies,
            long untilMillis) {
        Series then(Series more) {
            return new Series(
                    more.last,
                    more.writtenMillis,
                    chunks + more.chunks,
                    records + more.records,
                    bytes + more.bytes,
                    copies.merge(more.copies),
                    Math.max(untilMillis, more.untilMillis));
        }

        boolean isIn(VectorClock seen) {
            return seen.count(last.writer()) >= last.number();
        }
    }

    /// By the event that began each.
    final SortedMap<Dot, Series> series = new TreeMap<>();

    VectorClock unchecked = VectorClock.EMPTY;

    boolean isUnchecked() {
        return !unchecked.counts().isEmpty();
    }

    boolean isEmpty() {
        return series.isEmpty() && !isUnchecked();
    }

    long records() {
        return series.values().stream().mapToLong(Series::records).sum();
    }

    long bytes() {
        return series.values().stream().mapToLong(Series::bytes).sum();
    }

    boolean isFull() {
        return records() >= CrdtLimits.MAX_ARCHIVED_UPDATES
                || bytes() >= CrdtLimits.MAX_ARCHIVED_BYTES;
    }

    private VectorClock copies() {
        return series.values().stream()
                .map(Series::copies)
                .reduce(VectorClock.EMPTY, VectorClock::merge);
    }

    /// Whether a chunk may have a copy of this update.
    boolean mayHold(UpdateRecord record) {
        for (Series each : series.values())
            for (Dot copy : record.copies())
                if (each.copies.count(copy.writer()) >= copy.number()) return true;
        return false;
    }

    /// Adds a chunk to the series of its replica, and returns that series.
    Map.Entry<Dot, Series> add(Series chunk) {
        Dot first =
                series.keySet().stream()
                        .filter(each ->
                                each.writer().replica().equals(chunk.last.writer().replica()))
                        .findFirst()
                        .orElse(chunk.last);
        return Map.entry(first, series.merge(first, chunk, Series::then));
    }

    /// Call it before the states' clocks and records are joined.
    static void join(CrdtState ours, CrdtState theirs) {
        if (ours.archive.isEmpty() && theirs.archive.isEmpty()) return;
        ours.archive.unchecked = uncheckedBeside(ours, theirs).merge(uncheckedBeside(theirs, ours));
        SortedMap<Dot, Series> all = ours.archive.series;
        all.entrySet().removeIf(each -> hasDropped(theirs, each));
        for (Map.Entry<Dot, Series> each : theirs.archive.series.entrySet())
            if (!hasDropped(ours, each))
                all.merge(
                        each.getKey(),
                        each.getValue(),
                        (one, other) -> one.chunks >= other.chunks ? one : other);
    }

    private static boolean hasDropped(CrdtState state, Map.Entry<Dot, Series> each) {
        return each.getValue().isIn(state.clock)
                && !state.archive.series.containsKey(each.getKey());
    }

    private static VectorClock uncheckedBeside(CrdtState state, CrdtState other) {
        UpdateArchive own = state.archive;
        boolean wasChecked = !other.archive.isUnchecked() && other.clock.covers(own.unchecked);
        VectorClock earlier = wasChecked ? VectorClock.EMPTY : own.unchecked;
        if (other.clock.covers(own.copies())) return earlier;
        long untilMillis =
                own.series.values().stream().mapToLong(Series::untilMillis).max().orElse(0);
        VectorClock old = other.archive.copies();
        for (UpdateRecord record : other.updates.records.values())
            if (record.appliedMillis() <= untilMillis) old = old.merge(record.events());
        return state.clock.covers(old) ? earlier : earlier.merge(old).merge(own.copies());
    }

    /// All twins of these records have arrived, and were found.
    void forget(Horizon horizon) {
        series.values().removeIf(each -> horizon.isComplete(each.untilMillis));
    }

    void write(WireWriter out) {
        VectorClockCodec.INSTANCE.write(unchecked, out);
        out.varint(series.size());
        series.forEach((first, each) -> {
            DotCodec.INSTANCE.write(first, out);
            DotCodec.INSTANCE.write(each.last, out);
            out.varint(each.writtenMillis)
                    .varint(each.chunks)
                    .varint(each.records)
                    .varint(each.bytes);
            VectorClockCodec.INSTANCE.write(each.copies, out);
            out.varint(each.untilMillis);
        });
    }

    void read(WireReader in) {
        unchecked = VectorClockCodec.INSTANCE.read(in);
        for (int left = in.count(); left > 0; left--)
            series.put(
                    DotCodec.INSTANCE.read(in),
                    new Series(
                            DotCodec.INSTANCE.read(in),
                            in.varint(),
                            in.varintAsInt(),
                            in.varint(),
                            in.varint(),
                            VectorClockCodec.INSTANCE.read(in),
                            in.varint()));
    }
}
