package io.capstan.replication.log;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// The state that must survive a crash.
///
/// - `term`, `vote`: the latest term, and the replica that got this one's vote in it
///   ([ReplicaId#NONE]: none yet).
/// - `stream`: the snapshot transfer in progress, 0 for none. After a restart only this transfer
///   may continue.
/// - `floor`: no entry that an installed snapshot covers has a later timestamp.
///
/// Raft thesis 3.8 (persisted state).
public record HardState(long term, ReplicaId vote, long stream, HybridTime floor) {
    public static final HardState NONE = new HardState(0, ReplicaId.NONE, 0, HybridTime.ZERO);
    private static final int VERSION = 1;

    public HardState withVote(long newTerm, ReplicaId newVote) {
        return new HardState(newTerm, newVote, stream, floor);
    }

    public HardState withStream(long newStream, HybridTime newFloor) {
        return new HardState(term, vote, newStream, HybridTime.max(floor, newFloor));
    }

    public Bytes encoded() {
        return write(new WireWriter(40)).bytes();
    }

    public WireWriter write(WireWriter out) {
        return out.u8(VERSION).varint(term).i64(vote.value()).i64(stream).i64(floor.value());
    }

    public static HardState decoded(Bytes state) {
        WireReader in = new WireReader(state);
        HardState read = read(in);
        in.requireEnd();
        return read;
    }

    public static HardState read(WireReader in) {
        int version = in.u8();
        if (version != VERSION)
            throw new MalformedDataException("unknown hard state version " + version);
        return new HardState(
                in.varint(), new ReplicaId(in.i64()), in.i64(), new HybridTime(in.i64()));
    }
}
