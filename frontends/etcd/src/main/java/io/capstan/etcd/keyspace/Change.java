package io.capstan.etcd.keyspace;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.etcd.message.KeyValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One put or deletion of a key, as it is stored.
///
/// The changes of a key form a skip list: `earlier` holds the places of the previous change, and of
/// the last ones whose `number` is a multiple of 16, 256 and so on. So a read at an old revision
/// takes few steps, also if the key changes very often.
///
/// @param kv without its value if that is longer than [#MAX_INLINE_BYTES]
/// @param number how many changes of the key there were up to this one
record Change(KeyValue kv, int valueBytes, long order, long number, List<Place> earlier) {
    /// A longer value has rows of its own, so that it is written once and counts do not read it.
    static final int MAX_INLINE_BYTES = 2048;

    private static final int FORMAT = 1;
    private static final int SKIP_BITS = 4;

    static Change after(@Nullable Change previous, KeyValue kv, long order) {
        int length = kv.value().length();
        KeyValue stored = length > MAX_INLINE_BYTES ? kv.withoutValue() : kv;
        if (previous == null) return new Change(stored, length, order, 1, List.of());
        List<Place> earlier = new ArrayList<>(previous.earlier);
        for (int level = 0;
                level <= Long.numberOfTrailingZeros(previous.number) / SKIP_BITS;
                level++)
            if (level < earlier.size()) earlier.set(level, previous.place());
            else earlier.add(previous.place());
        return new Change(stored, length, order, previous.number + 1, earlier);
    }

    Place place() {
        return new Place(kv.modRevision(), order);
    }

    boolean isInline() {
        return valueBytes <= MAX_INLINE_BYTES;
    }

    /// Where to look next for the key's state at `revision`, which is before this change.
    Place towards(long revision) {
        for (Place place : earlier.reversed()) if (place.revision() > revision) return place;
        return previous();
    }

    Place previous() {
        return earlier.isEmpty() ? Place.NONE : earlier.getFirst();
    }

    /// About what it takes in the history.
    long bytes() {
        return 48L + kv.key().length() + valueBytes;
    }

    Bytes encode() {
        WireWriter out = new WireWriter(64 + kv.key().length() + kv.value().length());
        out.u8(FORMAT).bytes(kv.key()).varint(kv.createRevision()).varint(kv.modRevision());
        out.varint(kv.version()).bytes(kv.value()).i64(kv.lease());
        out.varint(valueBytes).varint(order).varint(number).varint(earlier.size());
        for (Place place : earlier) out.varint(place.revision()).varint(place.order());
        return out.take();
    }

    static Change decode(Bytes bytes) {
        WireReader in = new WireReader(bytes);
        if (in.u8() != FORMAT) throw new MalformedDataException("unknown format of a change");
        KeyValue kv =
                new KeyValue(
                        in.bytes(), in.varint(), in.varint(), in.varint(), in.bytes(), in.i64());
        Change change =
                new Change(kv, in.varintAsInt(), in.varint(), in.varint(), new ArrayList<>());
        for (int left = in.count(); left > 0; left--)
            change.earlier.add(new Place(in.varint(), in.varint()));
        return change;
    }
}
