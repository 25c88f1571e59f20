package io.capstan.core.wire;

import io.capstan.core.id.NodeId;
import io.capstan.core.request.ReplicaEvidence;
import java.time.Duration;
import java.util.Optional;

/// Encodes the evidence of an answer. The staleness is in whole milliseconds, rounded up, plus one;
/// 0 means none.
public enum ReplicaEvidenceCodec implements Codec<ReplicaEvidence> {
    INSTANCE;

    private static final long NANOS_A_MILLI = 1_000_000;

    @Override
    public void write(ReplicaEvidence value, WireWriter out) {
        ListCodec.write(value.answered(), NodeIdCodec.INSTANCE, out);
        ListCodec.write(value.spares(), NodeIdCodec.INSTANCE, out);
        ListCodec.write(value.silent(), NodeIdCodec.INSTANCE, out);
        out.varint(value.staleness().map(ReplicaEvidenceCodec::millis).orElse(-1L) + 1);
    }

    private static long millis(Duration staleness) {
        return staleness.plusNanos(NANOS_A_MILLI - 1).toMillis();
    }

    @Override
    public ReplicaEvidence read(WireReader in) {
        var answered = ListCodec.read(in, NodeIdCodec.INSTANCE);
        var spares = ListCodec.read(in, NodeIdCodec.INSTANCE);
        var silent = ListCodec.read(in, NodeIdCodec.INSTANCE);
        long millis = in.varint();
        return new ReplicaEvidence(
                answered,
                spares,
                silent,
                millis == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis - 1)));
    }

    /// Encodes a node's id in eight bytes.
    private enum NodeIdCodec implements Codec<NodeId> {
        INSTANCE;

        @Override
        public void write(NodeId value, WireWriter out) {
            out.i64(value.value());
        }

        @Override
        public NodeId read(WireReader in) {
            return new NodeId(in.i64());
        }
    }
}
