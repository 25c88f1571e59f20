package io.capstan.replication.pbft.message;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.wire.BytesCodec;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.wire.SnapshotChunkCodec;
import io.capstan.replication.pbft.message.Payload.AdvanceTime;
import io.capstan.replication.pbft.message.Payload.BatchReply;
import io.capstan.replication.pbft.message.Payload.BatchRequest;
import io.capstan.replication.pbft.message.Payload.Forwarded;
import io.capstan.replication.pbft.message.Payload.History;
import io.capstan.replication.pbft.message.Payload.HistoryRequest;
import io.capstan.replication.pbft.message.Payload.NewView;
import io.capstan.replication.pbft.message.Payload.PrePrepare;
import io.capstan.replication.pbft.message.Payload.Received;
import io.capstan.replication.pbft.message.Payload.SnapshotMissed;
import io.capstan.replication.pbft.message.Payload.SnapshotReply;
import io.capstan.replication.pbft.message.Payload.SnapshotRequest;
import io.capstan.replication.pbft.message.Payload.Suspect;
import io.capstan.replication.pbft.message.Payload.ViewChange;
import io.capstan.replication.pbft.message.Payload.Votes;

/// Encodes payloads: a byte for the kind, then the components in their order.
public enum PayloadCodec implements Codec<Payload> {
    INSTANCE;

    private static final int PRE_PREPARE = 1;
    private static final int VOTES = 2;
    private static final int SUSPECT = 3;
    private static final int VIEW_CHANGE = 4;
    private static final int NEW_VIEW = 5;
    private static final int HISTORY_REQUEST = 6;
    private static final int HISTORY = 7;
    private static final int BATCH_REQUEST = 8;
    private static final int BATCH_REPLY = 9;
    private static final int SNAPSHOT_REQUEST = 10;
    private static final int SNAPSHOT_REPLY = 11;
    private static final int SNAPSHOT_MISSED = 12;
    private static final int ADVANCE_TIME = 13;
    private static final int RECEIVED = 14;
    private static final int FORWARDED = 15;

    /// An honest replica stays far below it. A new view with those of all liars fits into a frame.
    private static final int MAX_VIEW_CHANGE_BYTES = 256 << 10;

    private static final Codec<ViewChange> VIEW_CHANGES =
            Codec.of(PayloadCodec::writeViewChange, PayloadCodec::readViewChange);

    @Override
    public void write(Payload value, WireWriter out) {
        switch (value) {
            case PrePrepare m ->
                    PartCodecs.BATCH.write(
                            m.batch(), out.u8(PRE_PREPARE).varint(m.epoch()).varint(m.view()));
            case Votes m -> {
                out.u8(VOTES)
                        .varint(m.epoch())
                        .varint(m.view())
                        .bool(m.active())
                        .varint(m.stable());
                PartCodecs.CHAIN.write(m.committed(), out);
                PartCodecs.CHAIN.write(m.accepted(), out);
                out.varint(m.prepared()).bool(m.asks());
            }
            case Suspect m -> out.u8(SUSPECT).varint(m.epoch()).varint(m.view());
            case ViewChange m -> writeViewChange(m, out.u8(VIEW_CHANGE));
            case NewView m ->
                    ListCodec.write(
                            m.viewChanges(),
                            VIEW_CHANGES,
                            out.u8(NEW_VIEW).varint(m.epoch()).varint(m.view()));
            case HistoryRequest m ->
                    out.u8(HISTORY_REQUEST)
                            .varint(m.sequence())
                            .varint(m.index())
                            .bool(m.withBatches());
            case History m -> {
                PartCodecs.CHAIN.write(m.digests(), out.u8(HISTORY));
                ListCodec.write(m.batches(), PartCodecs.BATCH, out);
            }
            case BatchRequest m -> out.u8(BATCH_REQUEST).varint(m.sequence()).raw(m.digest());
            case BatchReply m -> PartCodecs.BATCH.write(m.batch(), out.u8(BATCH_REPLY));
            case SnapshotRequest m ->
                    out.u8(SNAPSHOT_REQUEST)
                            .varint(m.sequence())
                            .varint(m.number())
                            .bool(m.withData());
            case SnapshotReply m -> {
                PartCodecs.CHECKPOINT.write(m.checkpoint(), out.u8(SNAPSHOT_REPLY));
                out.varint(m.number()).raw(m.digest());
                PartCodecs.writeOptional(m.chunk(), SnapshotChunkCodec.INSTANCE, out);
            }
            case SnapshotMissed m -> out.u8(SNAPSHOT_MISSED).varint(m.sequence());
            case AdvanceTime _ -> out.u8(ADVANCE_TIME);
            case Received m -> ListCodec.write(m.digests(), PartCodecs.DIGEST, out.u8(RECEIVED));
            case Forwarded m -> {
                ListCodec.write(m.commands(), BytesCodec.INSTANCE, out.u8(FORWARDED));
                ListCodec.write(m.reads(), BytesCodec.INSTANCE, out);
            }
        }
    }

    @Override
    public Payload read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case PRE_PREPARE -> new PrePrepare(number(in), number(in), PartCodecs.BATCH.read(in));
            case VOTES ->
                    new Votes(
                            number(in),
                            number(in),
                            in.bool(),
                            number(in),
                            PartCodecs.CHAIN.read(in),
                            PartCodecs.CHAIN.read(in),
                            number(in),
                            in.bool());
            case SUSPECT -> new Suspect(number(in), number(in));
            case VIEW_CHANGE -> readViewChange(in);
            case NEW_VIEW -> new NewView(number(in), number(in), PartCodecs.list(in, VIEW_CHANGES));
            case HISTORY_REQUEST -> new HistoryRequest(number(in), number(in), in.bool());
            case HISTORY ->
                    new History(PartCodecs.CHAIN.read(in), PartCodecs.list(in, PartCodecs.BATCH));
            case BATCH_REQUEST -> new BatchRequest(number(in), PartCodecs.DIGEST.read(in));
            case BATCH_REPLY -> new BatchReply(PartCodecs.BATCH.read(in));
            case SNAPSHOT_REQUEST -> new SnapshotRequest(number(in), in.varintAsInt(), in.bool());
            case SNAPSHOT_REPLY ->
                    new SnapshotReply(
                            PartCodecs.CHECKPOINT.read(in),
                            in.varintAsInt(),
                            PartCodecs.DIGEST.read(in),
                            PartCodecs.readOptional(in, SnapshotChunkCodec.INSTANCE));
            case SNAPSHOT_MISSED -> new SnapshotMissed(number(in));
            case ADVANCE_TIME -> new AdvanceTime();
            case RECEIVED -> new Received(PartCodecs.list(in, PartCodecs.DIGEST));
            case FORWARDED ->
                    new Forwarded(
                            PartCodecs.list(in, BytesCodec.INSTANCE),
                            PartCodecs.list(in, BytesCodec.INSTANCE));
            default -> throw new MalformedDataException("unknown kind of PBFT message: " + kind);
        };
    }

    private static void writeViewChange(ViewChange m, WireWriter out) {
        out.varint(m.epoch()).varint(m.view()).i64(m.replica().value()).varint(m.stable());
        PartCodecs.CHAIN.write(m.committed(), out);
        ListCodec.write(m.prePrepared(), PartCodecs.VOTE, out);
        ListCodec.write(m.prepared(), PartCodecs.VOTE, out);
        out.bytes(m.signature());
    }

    private static ViewChange readViewChange(WireReader in) {
        int before = in.remaining();
        ViewChange read =
                new ViewChange(
                        number(in),
                        number(in),
                        new ReplicaId(in.i64()),
                        number(in),
                        PartCodecs.CHAIN.read(in),
                        PartCodecs.list(in, PartCodecs.VOTE),
                        PartCodecs.list(in, PartCodecs.VOTE),
                        in.bytes());
        if (before - in.remaining() > MAX_VIEW_CHANGE_BYTES)
            throw new MalformedDataException("a view change is too large");
        return read;
    }

    private static long number(WireReader in) {
        return PartCodecs.number(in);
    }
}
