package io.capstan.core.crdt;

import io.capstan.core.Bytes;
import io.capstan.core.crdt.Contribution.Addition;
import io.capstan.core.crdt.Contribution.Assignment;
import io.capstan.core.crdt.Contribution.Increments;
import io.capstan.core.id.RequestId;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import io.capstan.core.wire.DotCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.RequestIdCodec;
import io.capstan.core.wire.VectorClockCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// Encodes a [CrdtState] for a version of its row. The state's clock is that of the version.
///
/// A state that shows no value is a deletion, so that scans skip it and it is removed like any
/// other. Such a version has no value, and keeps the state in its `resultCache`.
final class CrdtStateCodec {
    private static final int VERSION = 1;

    /// Adds the archive, and the time of each record.
    private static final int WITH_ARCHIVE = 2;

    private CrdtStateCodec() {}

    static Bytes encode(CrdtState state) {
        boolean hasArchive = !state.archive.isEmpty();
        boolean hasTimes =
                hasArchive
                        || state.updates.records.values().stream()
                                .anyMatch(record -> record.appliedMillis() != 0);
        WireWriter out = new WireWriter().u8(hasTimes ? WITH_ARCHIVE : VERSION);
        if (hasTimes) out.bool(hasArchive);
        if (hasArchive) state.archive.write(out);
        out.varint(state.places.size());
        state.places.forEach((place, contributions) -> {
            place.write(out);
            out.varint(contributions.size());
            contributions.forEach((dot, each) -> {
                DotCodec.INSTANCE.write(dot, out);
                write(each, out);
            });
        });
        VectorClockCodec.INSTANCE.write(state.updates.forgottenCopies, out);
        out.varint(state.updates.records.size());
        state.updates.records.forEach((id, record) -> {
            RequestIdCodec.INSTANCE.write(id, out);
            write(record, hasTimes, out);
        });
        return out.bytes();
    }

    static CrdtState decode(RowVersion version) {
        WireReader in = new WireReader(version.value().orElse(version.resultCache()));
        int format = in.u8();
        if (format != VERSION && format != WITH_ARCHIVE)
            throw new MalformedDataException("unknown version of a CRDT");
        CrdtState state = new CrdtState();
        if (format == WITH_ARCHIVE && in.bool()) state.archive.read(in);
        state.clock = version.past().with(version.dot());
        for (int places = in.count(); places > 0; places--) {
            Place place = Place.read(in);
            for (int i = in.count(); i > 0; i--)
                state.put(place, DotCodec.INSTANCE.read(in), readContribution(place.type(), in));
        }
        state.updates.forgottenCopies = VectorClockCodec.INSTANCE.read(in);
        for (int i = in.count(); i > 0; i--) {
            RequestId id = RequestIdCodec.INSTANCE.read(in);
            state.updates.records.put(id, readRecord(in, format == WITH_ARCHIVE));
        }
        in.requireEnd();
        return state;
    }

    static boolean hasArchive(RowVersion version) {
        Bytes encoded = version.value().orElse(version.resultCache());
        return encoded.at(0) == WITH_ARCHIVE && encoded.at(1) != 0;
    }

    static Bytes encode(UpdateRecord record) {
        WireWriter out = new WireWriter();
        write(record, true, out);
        return out.take();
    }

    static UpdateRecord decodeRecord(Bytes encoded) {
        return readRecord(new WireReader(encoded), true);
    }

    private static void write(Contribution contribution, WireWriter out) {
        switch (contribution) {
            case Addition addition -> {
                out.bool(addition.replacedBy().isPresent());
                addition.replacedBy().ifPresent(dot -> DotCodec.INSTANCE.write(dot, out));
            }
            case Assignment assignment -> {
                RequestIdCodec.INSTANCE.write(
                        assignment.request(), out.i64(assignment.stamp().value()));
                out.text(assignment.text());
            }
            case Increments increments -> {
                DotCodec.INSTANCE.write(increments.last(), out);
                increments.added().write(out);
                out.bool(increments.removed().isPresent());
                increments
                        .removed()
                        .ifPresent(removed -> {
                            DotCodec.INSTANCE.write(removed.until(), out);
                            removed.tally().write(out);
                            out.varint(removed.millis());
                        });
            }
        }
    }

    private static Contribution readContribution(CrdtType type, WireReader in) {
        return switch (type) {
            case SET ->
                    new Addition(
                            in.bool() ? Optional.of(DotCodec.INSTANCE.read(in)) : Optional.empty());
            case REGISTER ->
                    new Assignment(
                            new HybridTime(in.i64()), RequestIdCodec.INSTANCE.read(in), in.text());
            case COUNTER ->
                    new Increments(
                            DotCodec.INSTANCE.read(in),
                            Tally.read(in),
                            in.bool() ? Optional.of(readRemoved(in)) : Optional.empty());
            case MAP -> throw new MalformedDataException("a map has contributions");
        };
    }

    private static Increments.Removed readRemoved(WireReader in) {
        return new Increments.Removed(DotCodec.INSTANCE.read(in), Tally.read(in), in.varint());
    }

    private static void write(UpdateRecord record, boolean withTime, WireWriter out) {
        out.varint(record.copies().size());
        record.copies().forEach(dot -> DotCodec.INSTANCE.write(dot, out));
        out.varint(record.increments().size());
        record.increments()
                .forEach((place, increment) -> {
                    Place.writePath(place.path(), out);
                    out.i64(increment.amount()).varint(increment.corrections().size());
                    increment
                            .corrections()
                            .forEach((dot, times) -> {
                                DotCodec.INSTANCE.write(dot, out);
                                out.i64(times);
                            });
                });
        out.varint(record.keepUntilMillis()).varint(record.lastRetried());
        if (withTime) out.varint(record.appliedMillis());
    }

    private static UpdateRecord readRecord(WireReader in, boolean withTime) {
        TreeSet<Dot> copies = new TreeSet<>();
        for (int i = in.count(); i > 0; i--) copies.add(DotCodec.INSTANCE.read(in));
        TreeMap<Place, UpdateRecord.Increment> increments = new TreeMap<>();
        for (int places = in.count(); places > 0; places--) {
            Place place = new Place(Place.readPath(in), CrdtType.COUNTER, "");
            long amount = in.i64();
            TreeMap<Dot, Long> corrections = new TreeMap<>();
            for (int i = in.count(); i > 0; i--)
                corrections.put(DotCodec.INSTANCE.read(in), in.i64());
            increments.put(place, new UpdateRecord.Increment(amount, corrections));
        }
        return new UpdateRecord(
                copies, increments, in.varint(), in.varint(), withTime ? in.varint() : 0);
    }
}
