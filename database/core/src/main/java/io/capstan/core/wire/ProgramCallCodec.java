package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.shard.KeyRange;

/// Encodes the call of a shard program.
enum ProgramCallCodec implements Codec<ProgramCall> {
    INSTANCE;

    @Override
    public void write(ProgramCall value, WireWriter out) {
        out.varint(value.kind())
                .bytes(value.keys().from())
                .bytes(value.keys().until())
                .bytes(value.arguments());
    }

    @Override
    public ProgramCall read(WireReader in) {
        int kind = in.varintAsInt();
        Bytes from = in.bytes();
        Bytes until = in.bytes();
        if (!until.isEmpty() && from.compareTo(until) >= 0)
            throw new MalformedDataException("the keys of a shard program are an empty range");
        return new ProgramCall(kind, new KeyRange(from, until), in.bytes());
    }
}
