package io.capstan.replication.paxos;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.log.Entry;
import io.capstan.replication.log.HardState;
import java.util.List;

/// What an acceptor stores beside its log; [PaxosState] explains the parts.
record AcceptorRecord(HardState shared, long commit, long established, List<Entry> detached) {
    static final AcceptorRecord NONE = new AcceptorRecord(HardState.NONE, 0, 0, List.of());

    AcceptorRecord {
        detached = List.copyOf(detached);
    }

    Bytes encoded() {
        WireWriter out = shared.write(new WireWriter(64)).varint(commit).varint(established);
        PaxosCodec.writeSlots(detached, out);
        return out.bytes();
    }

    static AcceptorRecord decoded(Bytes bytes) {
        WireReader in = new WireReader(bytes);
        var read =
                new AcceptorRecord(
                        HardState.read(in), in.varint(), in.varint(), PaxosCodec.readSlots(in));
        in.requireEnd();
        return read;
    }
}
