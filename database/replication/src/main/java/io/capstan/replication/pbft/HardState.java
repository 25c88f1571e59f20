package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Checkpoint;
import io.capstan.replication.pbft.message.PartCodecs;
import io.capstan.replication.pbft.message.SlotVote;
import java.util.List;
import java.util.Optional;

/// All that a replica has promised. The batches after `anchor` are in its log, except for the
/// `displaced` ones. See [Slots] and [BatchLog] for the components.
///
/// `installing`: the snapshot whose last chunk may have replaced the state.
record HardState(
        ShardDescriptor descriptor,
        long view,
        boolean active,
        long stable,
        Checkpoint anchor,
        long committed,
        Slots.Head head,
        long prepared,
        List<SlotVote> prePreparedVotes,
        List<SlotVote> preparedVotes,
        List<Batch> displaced,
        Optional<Checkpoint> installing) {
    private static final int FORMAT = 0x42;

    /// Nothing can be prepared before the first view, so it needs no view change.
    static HardState first(ShardDescriptor descriptor) {
        Checkpoint start = Checkpoint.start(descriptor.shard());
        return new HardState(
                descriptor,
                0,
                descriptor.epoch() > 0,
                0,
                start,
                0,
                Slots.Head.of(start),
                0,
                List.of(),
                List.of(),
                List.of(),
                Optional.empty());
    }

    Bytes encode() {
        WireWriter out = new WireWriter(768).u8(FORMAT);
        ShardDescriptorCodec.INSTANCE.write(descriptor, out);
        PartCodecs.CHECKPOINT.write(anchor, out.varint(view).bool(active).varint(stable));
        out.varint(committed).varint(head.sequence()).raw(head.digest()).varint(prepared);
        ListCodec.write(prePreparedVotes, PartCodecs.VOTE, out);
        ListCodec.write(preparedVotes, PartCodecs.VOTE, out);
        ListCodec.write(displaced, PartCodecs.BATCH, out);
        PartCodecs.writeOptional(installing, PartCodecs.CHECKPOINT, out);
        return out.take();
    }

    static HardState decode(Bytes stored) {
        WireReader in = new WireReader(stored);
        if (in.u8() != FORMAT)
            throw new MalformedDataException("the hard state is not one of PBFT");
        HardState read =
                new HardState(
                        ShardDescriptorCodec.INSTANCE.read(in),
                        in.varint(),
                        in.bool(),
                        in.varint(),
                        PartCodecs.CHECKPOINT.read(in),
                        in.varint(),
                        new Slots.Head(in.varint(), PartCodecs.DIGEST.read(in)),
                        in.varint(),
                        ListCodec.read(in, PartCodecs.VOTE),
                        ListCodec.read(in, PartCodecs.VOTE),
                        ListCodec.read(in, PartCodecs.BATCH),
                        PartCodecs.readOptional(in, PartCodecs.CHECKPOINT));
        in.requireEnd();
        return read;
    }
}
