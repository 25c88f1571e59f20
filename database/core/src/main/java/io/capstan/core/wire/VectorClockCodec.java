package io.capstan.core.wire;

import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import java.util.Map;
import java.util.TreeMap;

/// Encodes the counts of a vector clock by writer, ascending. No count is 0.
public enum VectorClockCodec implements Codec<VectorClock> {
    INSTANCE;

    @Override
    public void write(VectorClock value, WireWriter out) {
        out.varint(value.counts().size());
        for (Map.Entry<WriterIncarnation, Long> count : value.counts().entrySet()) {
            WriterIncarnationCodec.INSTANCE.write(count.getKey(), out);
            out.varint(count.getValue());
        }
    }

    @Override
    public VectorClock read(WireReader in) {
        int count = in.count();
        if (count == 0) return VectorClock.EMPTY;
        TreeMap<WriterIncarnation, Long> counts = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            WriterIncarnation origin = WriterIncarnationCodec.INSTANCE.read(in);
            if (!counts.isEmpty() && counts.lastKey().compareTo(origin) >= 0)
                throw new MalformedDataException(
                        "the writers of a vector clock are not in ascending order");
            long events = in.varint();
            if (events == 0) throw new MalformedDataException("a vector clock has a count of 0");
            counts.put(origin, events);
        }
        return new VectorClock(counts);
    }
}
