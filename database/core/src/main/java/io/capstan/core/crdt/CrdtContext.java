package io.capstan.core.crdt;

import io.capstan.core.Bytes;
import io.capstan.core.crdt.Contribution.Increments;
import io.capstan.core.id.TableId;
import io.capstan.core.time.Dot;
import io.capstan.core.time.VectorClock;
import io.capstan.core.wire.DotCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.VectorClockCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// What a reader has seen of a row, and so what its removal removes: the events, and the sums that
/// the counters had. A checksum over the table, the key and the content detects damage and the
/// context of another row.
final class CrdtContext {
    private static final int VERSION = 2;

    private final CrdtState seen;

    private CrdtContext(CrdtState seen) {
        this.seen = seen;
    }

    VectorClock clock() {
        return seen.clock;
    }

    static Bytes encode(TableId table, Bytes key, CrdtState state) {
        WireWriter out = new WireWriter().u8(VERSION);
        VectorClockCodec.INSTANCE.write(state.clock, out);
        state.places.forEach((place, contributions) ->
                contributions.forEach((first, each) -> {
                    if (!(each instanceof Increments increments) || increments.isRemoved()) return;
                    Place.writePath(place.path(), out);
                    DotCodec.INSTANCE.write(first, out);
                    DotCodec.INSTANCE.write(increments.last(), out);
                    increments.added().write(out);
                }));
        return out.i32(checksum(table, key, out.view(0))).bytes();
    }

    /// Empty bytes have seen nothing. Throws [MalformedDataException] for what [#encode] has not
    /// written for this row.
    static CrdtContext decode(TableId table, Bytes key, Bytes context) {
        CrdtState seen = new CrdtState();
        if (context.isEmpty()) return new CrdtContext(seen);
        int end = context.length() - Integer.BYTES;
        if (end < 1
                || context.at(0) != VERSION
                || context.intAt(end) != checksum(table, key, context.slice(0, end)))
            throw new MalformedDataException("it is damaged, or belongs to another row");
        WireReader in = new WireReader(context.slice(1, end));
        seen.clock = VectorClockCodec.INSTANCE.read(in);
        while (in.remaining() > 0) {
            Place place = new Place(Place.readPath(in), CrdtType.COUNTER, "");
            seen.put(
                    place,
                    DotCodec.INSTANCE.read(in),
                    new Increments(DotCodec.INSTANCE.read(in), Tally.read(in), Optional.empty()));
        }
        return new CrdtContext(seen);
    }

    private static int checksum(TableId table, Bytes key, Bytes body) {
        CRC32C crc = new CRC32C();
        new WireWriter().i64(table.value()).bytes(key).take().addTo(crc);
        body.addTo(crc);
        return (int) crc.getValue();
    }

    /// Removes from the state what the reader has seen of an element, or of all below a path.
    void remove(Change removal, CrdtState state, long nowMillis) {
        Place first = removal.place();
        for (Map.Entry<Place, NavigableMap<Dot, Contribution>> each :
                state.places.tailMap(first, true).entrySet()) {
            Place place = each.getKey();
            if (removal.kind() == Change.Kind.REMOVE
                    ? !place.equals(first)
                    : !place.isBelow(removal.path())) return;
            if (place.type() == CrdtType.COUNTER)
                removeIncrements(place, each.getValue(), nowMillis);
            else
                each.getValue()
                        .keySet()
                        .removeIf(dot -> seen.clock.count(dot.writer()) >= dot.number());
        }
    }

    private void removeIncrements(
            Place place, Map<Dot, Contribution> contributions, long nowMillis) {
        for (Map.Entry<Dot, Contribution> each : new TreeMap<>(contributions).entrySet())
            if (each.getValue() instanceof Increments ours
                    && seen.at(place).get(each.getKey()) instanceof Increments read)
                contributions.put(
                        each.getKey(), ours.without(read.last(), read.added(), nowMillis));
    }
}
