package io.capstan.kernel.program;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;

/// A part of the output of a [long][ShardProgram#isLong] call. The call returns the first. The
/// replica's node keeps the whole output under `id` until its caller has fetched the rest.
@Internal
public record OutputPart(Bytes id, int totalBytes, Bytes content) {
    /// The kind of the query for a further part. Its output is empty if the node has none.
    public static final int FETCH = 4;

    public static final int MAX_BYTES = 1 << 20;

    /// The arguments of [#FETCH]. An offset at the output's end lets the node forget it.
    public record Wanted(Bytes id, int offset) {
        public ProgramCall call(KeyRange keys) {
            return new ProgramCall(FETCH, keys, new WireWriter().bytes(id).varint(offset).take());
        }

        public static Optional<Wanted> in(ProgramCall call) {
            try {
                WireReader in = new WireReader(call.arguments());
                return Optional.of(new Wanted(in.bytes(), in.varintAsInt()));
            } catch (MalformedDataException _) {
                return Optional.empty();
            }
        }
    }

    public static OutputPart of(Bytes id, Bytes output, int offset) {
        return new OutputPart(
                id,
                output.length(),
                output.slice(offset, offset + Math.min(MAX_BYTES, output.length() - offset)));
    }

    public Bytes encode() {
        return new WireWriter(64 + content.length())
                .bytes(id)
                .varint(totalBytes)
                .bytes(content)
                .take();
    }

    public static OutputPart decode(Bytes encoded) {
        WireReader in = new WireReader(encoded);
        return new OutputPart(in.bytes(), in.varintAsInt(), in.bytes());
    }
}
