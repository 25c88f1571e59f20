package io.capstan.replication.quorum.message;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Command;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.BytesCodec;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.CommandCodec;
import io.capstan.core.wire.DotCodec;
import io.capstan.core.wire.DotSetCodec;
import io.capstan.core.wire.HybridTimeCodec;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.QueryCodec;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.core.wire.VectorClockCodec;
import io.capstan.core.wire.VersionedRowCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.replication.merge.MerkleRangeCodec;
import io.capstan.replication.merge.MerkleTree;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Encodes messages: a kind, then the fields in order. A number never changes its meaning.
public enum QuorumCodec implements Codec<QuorumMessage> {
    INSTANCE;

    private static final int WRITE = 1;
    private static final int WRITE_ACK = 2;
    private static final int READ = 3;
    private static final int ROWS = 4;
    private static final int DIGEST = 5;
    private static final int SUMMARY = 6;
    private static final int FETCH_MUTATIONS = 7;
    private static final int MUTATIONS = 8;
    private static final int NEWEST_TIMESTAMP_QUERY = 9;
    private static final int NEWEST_TIMESTAMP = 10;
    private static final int PREPARE = 11;
    private static final int PROMISE = 12;
    private static final int ACCEPT = 13;
    private static final int ACCEPT_ACK = 14;
    private static final int NACK = 15;
    private static final int NEW_DESCRIPTOR = 16;
    private static final int COMPARE_RANGES = 17;
    private static final int DIFFERING_ROWS = 18;

    @Override
    public void write(QuorumMessage value, WireWriter out) {
        switch (value) {
            case QuorumMessage.Write m -> {
                out.u8(WRITE).varint(m.correlationId());
                CommandCodec.INSTANCE.write(m.merge(), out);
                write(m.watermark(), out);
            }
            case QuorumMessage.WriteAck(long ask) -> out.u8(WRITE_ACK).varint(ask);
            case QuorumMessage.Read m -> {
                out.u8(READ)
                        .varint(m.correlationId())
                        .varint(m.epoch())
                        .bool(m.digestOnly())
                        .bool(m.withFrontier());
                QueryCodec.INSTANCE.write(m.query(), out);
            }
            case QuorumMessage.Rows m -> {
                out.u8(ROWS).varint(m.correlationId()).bytes(m.continuation());
                ListCodec.write(m.rows(), VersionedRowCodec.INSTANCE, out);
                write(m.frontier(), out);
            }
            case QuorumMessage.Digest m -> {
                out.u8(DIGEST).varint(m.correlationId()).i64(m.digest());
                write(m.frontier(), out);
            }
            case QuorumMessage.NewestTimestampQuery m ->
                    ListCodec.write(
                            m.keys(),
                            BytesCodec.INSTANCE,
                            out.u8(NEWEST_TIMESTAMP_QUERY)
                                    .varint(m.correlationId())
                                    .varint(m.epoch()));
            case QuorumMessage.NewestTimestamp m ->
                    HybridTimeCodec.INSTANCE.write(
                            m.newest(), out.u8(NEWEST_TIMESTAMP).varint(m.correlationId()));
            case QuorumMessage.Prepare m ->
                    HybridTimeCodec.INSTANCE.write(
                            m.ballot(),
                            out.u8(PREPARE)
                                    .varint(m.correlationId())
                                    .varint(m.epoch())
                                    .bytes(m.key()));
            case QuorumMessage.Promise m -> {
                out.u8(PROMISE).varint(m.correlationId()).bool(m.accepted());
                ListCodec.write(m.rows(), VersionedRowCodec.INSTANCE, out);
            }
            case QuorumMessage.Accept m -> {
                out.u8(ACCEPT).varint(m.correlationId());
                CommandCodec.INSTANCE.write(m.merge(), out);
                write(m.watermark(), out);
            }
            case QuorumMessage.AcceptAck(long ask) -> out.u8(ACCEPT_ACK).varint(ask);
            case QuorumMessage.Nack m ->
                    HybridTimeCodec.INSTANCE.write(
                            m.promised(), out.u8(NACK).varint(m.correlationId()));
            case QuorumMessage.Summary m -> {
                out.u8(SUMMARY).bool(m.replyWanted());
                DotSetCodec.INSTANCE.write(m.held(), out);
                write(m.watermark(), out);
            }
            case QuorumMessage.FetchMutations m ->
                    DotSetCodec.INSTANCE.write(m.missing(), out.u8(FETCH_MUTATIONS));
            case QuorumMessage.Mutations m -> {
                out.u8(MUTATIONS);
                ListCodec.write(m.mutations(), DotCodec.INSTANCE, out);
                ListCodec.write(m.rows(), VersionedRowCodec.INSTANCE, out);
                DotSetCodec.INSTANCE.write(m.forgotten(), out);
                write(m.watermark(), out);
            }
            case QuorumMessage.NewDescriptor(ShardDescriptor descriptor) ->
                    ShardDescriptorCodec.INSTANCE.write(descriptor, out.u8(NEW_DESCRIPTOR));
            case QuorumMessage.CompareRanges m -> {
                out.u8(COMPARE_RANGES)
                        .varint(m.correlationId())
                        .varint(m.epoch())
                        .bytes(m.after())
                        .bool(m.rootOnly());
                ListCodec.write(m.ranges(), MerkleRangeCodec.INSTANCE, out);
            }
            case QuorumMessage.DifferingRows m -> {
                out.u8(DIFFERING_ROWS)
                        .varint(m.correlationId())
                        .bool(m.leavesWanted())
                        .bytes(m.reachedKey());
                DotSetCodec.INSTANCE.write(m.held(), out);
                ListCodec.write(m.rows(), VersionedRowCodec.INSTANCE, out);
            }
        }
    }

    @Override
    public QuorumMessage read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case WRITE -> new QuorumMessage.Write(in.varint(), merge(in), watermark(in));
            case WRITE_ACK -> new QuorumMessage.WriteAck(in.varint());
            case READ -> read(in.varint(), in.varint(), in.bool(), in.bool(), in);
            case ROWS -> rows(in);
            case DIGEST -> new QuorumMessage.Digest(in.varint(), in.i64(), frontier(in));
            case NEWEST_TIMESTAMP_QUERY ->
                    new QuorumMessage.NewestTimestampQuery(
                            in.varint(), in.varint(), ListCodec.read(in, BytesCodec.INSTANCE));
            case NEWEST_TIMESTAMP ->
                    new QuorumMessage.NewestTimestamp(
                            in.varint(), HybridTimeCodec.INSTANCE.read(in));
            case PREPARE ->
                    new QuorumMessage.Prepare(
                            in.varint(),
                            in.varint(),
                            in.bytes(),
                            HybridTimeCodec.INSTANCE.read(in));
            case PROMISE -> promised(in.varint(), in.bool(), in);
            case ACCEPT -> accept(in.varint(), merge(in), in);
            case ACCEPT_ACK -> new QuorumMessage.AcceptAck(in.varint());
            case NACK -> new QuorumMessage.Nack(in.varint(), HybridTimeCodec.INSTANCE.read(in));
            case SUMMARY -> summary(in.bool(), in);
            case FETCH_MUTATIONS -> new QuorumMessage.FetchMutations(DotSetCodec.INSTANCE.read(in));
            case MUTATIONS ->
                    new QuorumMessage.Mutations(
                            ListCodec.read(in, DotCodec.INSTANCE),
                            ListCodec.read(in, VersionedRowCodec.INSTANCE),
                            DotSetCodec.INSTANCE.read(in),
                            watermark(in));
            case NEW_DESCRIPTOR ->
                    new QuorumMessage.NewDescriptor(ShardDescriptorCodec.INSTANCE.read(in));
            case COMPARE_RANGES -> compare(in.varint(), in.varint(), in.bytes(), in.bool(), in);
            case DIFFERING_ROWS -> compared(in.varint(), in.bool(), in.bytes(), in);
            default -> throw new MalformedDataException("unknown quorum message kind " + kind);
        };
    }

    private static Command.Merge merge(WireReader in) {
        if (CommandCodec.INSTANCE.read(in) instanceof Command.Merge merge) return merge;
        throw new MalformedDataException("a quorum message carries a command that is not a merge");
    }

    private static QuorumMessage read(
            long ask, long epoch, boolean digest, boolean prove, WireReader in) {
        return new QuorumMessage.Read(ask, epoch, QueryCodec.INSTANCE.read(in), digest, prove);
    }

    private static QuorumMessage compare(
            long ask, long epoch, Bytes after, boolean root, WireReader in) {
        List<MerkleTree.Range> ranges = ListCodec.read(in, MerkleRangeCodec.INSTANCE);
        if (ranges.isEmpty()) throw new MalformedDataException("a comparison without ranges");
        return new QuorumMessage.CompareRanges(ask, epoch, after, ranges, root);
    }

    private static QuorumMessage compared(long ask, boolean descend, Bytes reached, WireReader in) {
        DotSet held = DotSetCodec.INSTANCE.read(in);
        List<VersionedRow> rows = ListCodec.read(in, VersionedRowCodec.INSTANCE);
        return new QuorumMessage.DifferingRows(ask, held, descend, rows, reached);
    }

    private static QuorumMessage rows(WireReader in) {
        long ask = in.varint();
        var more = in.bytes();
        var rows = ListCodec.read(in, VersionedRowCodec.INSTANCE);
        return new QuorumMessage.Rows(ask, rows, more, frontier(in));
    }

    private static QuorumMessage accept(long ask, Command.Merge merge, WireReader in) {
        if (merge.rows().size() != 1)
            throw new MalformedDataException(
                    "a proposal for " + merge.rows().size() + " rows instead of 1");
        return new QuorumMessage.Accept(ask, merge, watermark(in));
    }

    private static QuorumMessage promised(long ask, boolean accepted, WireReader in) {
        List<VersionedRow> rows = ListCodec.read(in, VersionedRowCodec.INSTANCE);
        if (rows.size() > 1)
            throw new MalformedDataException(
                    "a promise with " + rows.size() + " rows instead of 1");
        return new QuorumMessage.Promise(ask, rows, accepted);
    }

    private static QuorumMessage summary(boolean asks, WireReader in) {
        return new QuorumMessage.Summary(DotSetCodec.INSTANCE.read(in), watermark(in), asks);
    }

    private static void write(Watermark mark, WireWriter out) {
        VectorClockCodec.INSTANCE.write(mark.lastNumbers(), out);
        HybridTimeCodec.INSTANCE.write(mark.closedTime(), out);
        HybridTimeCodec.INSTANCE.write(mark.sentTime(), out);
        out.varint(mark.epoch());
    }

    private static Watermark watermark(WireReader in) {
        return new Watermark(
                VectorClockCodec.INSTANCE.read(in),
                HybridTimeCodec.INSTANCE.read(in),
                HybridTimeCodec.INSTANCE.read(in),
                in.varint());
    }

    private static void write(ReplicaFrontier proof, WireWriter out) {
        VectorClockCodec.INSTANCE.write(proof.held(), out);
        out.varint(proof.closed().size());
        for (Map.Entry<ReplicaId, HybridTime> each : proof.closed().entrySet()) {
            out.i64(each.getKey().value());
            HybridTimeCodec.INSTANCE.write(each.getValue(), out);
        }
    }

    private static ReplicaFrontier frontier(WireReader in) {
        var held = VectorClockCodec.INSTANCE.read(in);
        TreeMap<ReplicaId, HybridTime> closed = new TreeMap<>();
        for (int i = in.count(); i > 0; i--) {
            ReplicaId member = new ReplicaId(in.i64());
            if (!closed.isEmpty() && closed.lastKey().compareTo(member) >= 0)
                throw new MalformedDataException("members are not in ascending order");
            closed.put(member, HybridTimeCodec.INSTANCE.read(in));
        }
        return new ReplicaFrontier(held, closed);
    }
}
