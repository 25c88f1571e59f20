package io.capstan.replication.raft;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.replication.log.TermMessage;

/// Encodes and decodes a message, so that every test also covers the codec.
final class CodecRoundTrip {
    private CodecRoundTrip() {}

    static TermMessage overTheWire(TermMessage message) {
        WireWriter out = new WireWriter();
        RaftCodec.INSTANCE.write(message, out);
        WireReader in = new WireReader(out.bytes());
        TermMessage read = RaftCodec.INSTANCE.read(in);
        in.requireEnd();
        return read;
    }
}
