package io.capstan.core.time;

import io.capstan.core.Invariant;

/// One event: number `number` of its writer, counted from 1 without gaps. Named after the dots of
/// dotted version vectors.
public record Dot(WriterIncarnation writer, long number) implements Comparable<Dot> {
    public Dot {
        Invariant.check(number > 0, "event number %s of %s", number, writer);
    }

    @Override
    public int compareTo(Dot other) {
        int byOrigin = writer.compareTo(other.writer);
        return byOrigin != 0 ? byOrigin : Long.compare(number, other.number);
    }

    @Override
    public String toString() {
        return writer + "." + number;
    }
}
