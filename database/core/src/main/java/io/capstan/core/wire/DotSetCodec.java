package io.capstan.core.wire;

import io.capstan.core.time.DotSet;
import io.capstan.core.time.DotSet.Interval;
import io.capstan.core.time.WriterIncarnation;
import java.util.List;
import java.util.Map;

/// Encodes a set of events as intervals for each writer, ascending. Each interval is written as its
/// distance from the one before and its length.
public enum DotSetCodec implements Codec<DotSet> {
    INSTANCE;

    @Override
    public void write(DotSet value, WireWriter out) {
        var all = value.intervals();
        out.varint(all.size());
        for (Map.Entry<WriterIncarnation, List<Interval>> each : all.entrySet()) {
            WriterIncarnationCodec.INSTANCE.write(each.getKey(), out);
            out.varint(each.getValue().size());
            long last = 0;
            for (Interval interval : each.getValue()) {
                out.varint(interval.first() - last).varint(interval.count());
                last = interval.last();
            }
        }
    }

    @Override
    public DotSet read(WireReader in) {
        DotSet set = new DotSet();
        int origins = in.count();
        WriterIncarnation before = null;
        for (int i = 0; i < origins; i++) {
            WriterIncarnation origin = WriterIncarnationCodec.INSTANCE.read(in);
            if (before != null && before.compareTo(origin) >= 0)
                throw new MalformedDataException(
                        "the writers of events are not in ascending order");
            before = origin;
            intervals(origin, in, set);
        }
        return set;
    }

    private static void intervals(WriterIncarnation origin, WireReader in, DotSet set) {
        int count = in.count();
        if (count == 0) throw new MalformedDataException("a writer has no events");
        long last = 0;
        for (int i = 0; i < count; i++) {
            long gap = in.varint();
            long length = in.varint();
            boolean apart = i == 0 ? gap > 0 : gap > 1;
            if (!apart || length == 0 || gap > Long.MAX_VALUE - last - length)
                throw new MalformedDataException(
                        "the intervals of " + origin + " are not in ascending order");
            long first = last + gap;
            last = first + length - 1;
            set.add(origin, new Interval(first, last));
        }
    }
}
