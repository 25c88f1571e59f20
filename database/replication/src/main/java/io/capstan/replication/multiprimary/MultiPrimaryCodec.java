package io.capstan.replication.multiprimary;

import io.capstan.core.wire.Codec;
import io.capstan.core.wire.HybridTimeCodec;
import io.capstan.core.wire.LatestWritesCodec;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.core.wire.VersionedRowCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.replication.merge.MerkleRangeCodec;
import io.capstan.replication.merge.MerkleTree;
import io.capstan.replication.merge.RowDifferences;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Compare;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Differences;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Forgotten;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.NewDescriptor;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Progress;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Pull;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Report;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Writes;
import java.util.ArrayList;
import java.util.List;

/// Encodes messages: a kind, then the fields in order. A number never changes its meaning.
enum MultiPrimaryCodec implements Codec<MultiPrimaryMessage> {
    INSTANCE;

    private static final int REPORT = 1;
    private static final int WRITES = 2;
    private static final int PULL = 3;
    private static final int FORGOTTEN = 4;
    private static final int COMPARE = 5;
    private static final int DIFFERENCES = 6;
    private static final int NEW_DESCRIPTOR = 7;

    @Override
    public void write(MultiPrimaryMessage value, WireWriter out) {
        switch (value) {
            case Report m -> {
                write(m.progress(), out.u8(REPORT).varint(m.epoch()));
                out.varint(m.round()).bool(m.wantsSeal());
            }
            case Writes m -> {
                write(m.progress(), out.u8(WRITES).varint(m.epoch()));
                m.requires().write(out);
                out.varint(m.writes().size());
                for (Delivery each : m.writes()) out.bytes(each.body());
                out.bool(m.pulled());
            }
            case Pull m -> m.held().write(out.u8(PULL).varint(m.epoch()));
            case Forgotten m -> out.u8(FORGOTTEN).varint(m.epoch());
            case Compare m -> {
                out.u8(COMPARE).varint(m.epoch()).varint(m.correlationId()).bytes(m.after());
                ListCodec.write(m.ranges(), MerkleRangeCodec.INSTANCE, out);
                out.bool(m.rootOnly());
            }
            case Differences m -> {
                out.u8(DIFFERENCES)
                        .varint(m.epoch())
                        .varint(m.correlationId())
                        .bool(m.found().leavesWanted());
                ListCodec.write(m.found().rows(), VersionedRowCodec.INSTANCE, out);
                m.atLeast().write(out.bytes(m.found().reachedKey()));
                m.atMost().write(out);
                LatestWritesCodec.INSTANCE.write(m.past(), out);
            }
            case NewDescriptor m ->
                    ShardDescriptorCodec.INSTANCE.write(m.descriptor(), out.u8(NEW_DESCRIPTOR));
        }
    }

    @Override
    public MultiPrimaryMessage read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case REPORT -> new Report(in.varint(), progress(in), in.varint(), in.bool());
            case WRITES ->
                    new Writes(
                            in.varint(),
                            progress(in),
                            VersionVector.read(in),
                            writes(in),
                            in.bool());
            case PULL -> new Pull(in.varint(), VersionVector.read(in));
            case FORGOTTEN -> new Forgotten(in.varint());
            case COMPARE ->
                    new Compare(in.varint(), in.varint(), in.bytes(), ranges(in), in.bool());
            case DIFFERENCES ->
                    new Differences(
                            in.varint(),
                            in.varint(),
                            new RowDifferences(
                                    in.bool(),
                                    ListCodec.read(in, VersionedRowCodec.INSTANCE),
                                    in.bytes()),
                            VersionVector.read(in),
                            VersionVector.read(in),
                            LatestWritesCodec.INSTANCE.read(in));
            case NEW_DESCRIPTOR -> new NewDescriptor(ShardDescriptorCodec.INSTANCE.read(in));
            default ->
                    throw new MalformedDataException("unknown multi-primary message kind " + kind);
        };
    }

    private static void write(Progress progress, WireWriter out) {
        progress.held().write(out);
        HybridTimeCodec.INSTANCE.write(progress.closed(), out);
        out.varint(progress.answeredRound()).bool(progress.sealed());
    }

    private static Progress progress(WireReader in) {
        return new Progress(
                VersionVector.read(in), HybridTimeCodec.INSTANCE.read(in), in.varint(), in.bool());
    }

    private static List<Delivery> writes(WireReader in) {
        List<Delivery> writes = new ArrayList<>();
        for (int i = in.count(); i > 0; i--) {
            writes.add(Delivery.decode(in.bytes()));
            if (writes.getLast().kind() != Delivery.Kind.WRITE)
                throw new MalformedDataException("an entry that is no write was sent");
        }
        return writes;
    }

    private static List<MerkleTree.Range> ranges(WireReader in) {
        List<MerkleTree.Range> ranges = ListCodec.read(in, MerkleRangeCodec.INSTANCE);
        if (ranges.isEmpty()) throw new MalformedDataException("a comparison without ranges");
        return ranges;
    }
}
