package io.capstan.core.wire;

import io.capstan.core.time.Dot;
import io.capstan.core.time.WriterIncarnation;

/// Encodes an event: its writer and its number.
public enum DotCodec implements Codec<Dot> {
    INSTANCE;

    @Override
    public void write(Dot value, WireWriter out) {
        WriterIncarnationCodec.INSTANCE.write(value.writer(), out);
        out.varint(value.number());
    }

    @Override
    public Dot read(WireReader in) {
        WriterIncarnation origin = WriterIncarnationCodec.INSTANCE.read(in);
        long number = in.varint();
        if (number == 0) throw new MalformedDataException("the number of an event is 0");
        return new Dot(origin, number);
    }
}
