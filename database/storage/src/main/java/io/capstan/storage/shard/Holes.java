package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Ranges of the store's keys that damage has made unreliable. A key in them may be missing, have
/// an earlier value, or be back after its deletion. All other keys are exact.
public record Holes(List<KeyRange> ranges) {
    public static final Holes NONE = new Holes(List.of());

    public Holes {
        ranges = List.copyOf(ranges);
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    boolean contain(Bytes key) {
        return ranges.stream().anyMatch(range -> range.contains(key));
    }

    Holes and(Holes others) {
        return new Holes(
                Stream.concat(ranges.stream(), others.ranges.stream()).distinct().toList());
    }

    Holes under(Bytes prefix) {
        return within(prefix, prefix.prefixEnd());
    }

    /// `until` must not be empty.
    Holes within(Bytes from, Bytes until) {
        List<KeyRange> parts = new ArrayList<>();
        for (KeyRange range : ranges) {
            Bytes first = range.from().compareTo(from) > 0 ? range.from() : from;
            Bytes end =
                    range.until().isEmpty() || range.until().compareTo(until) > 0
                            ? until
                            : range.until();
            if (first.compareTo(end) < 0) parts.add(new KeyRange(first, end));
        }
        return new Holes(parts);
    }

    public void write(WireWriter out) {
        out.varint(ranges.size());
        for (KeyRange range : ranges) out.bytes(range.from()).bytes(range.until());
    }

    public static Holes read(WireReader in) {
        List<KeyRange> ranges = new ArrayList<>();
        for (int left = in.count(); left > 0; left--)
            ranges.add(new KeyRange(in.bytes(), in.bytes()));
        return new Holes(ranges);
    }
}
