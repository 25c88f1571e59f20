package io.capstan.core.wire;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;

/// Encodes the outcome of a request.
public enum OutcomeCodec implements Codec<NodeOutcome> {
    INSTANCE;

    private static final int DONE = 1;
    private static final int REFUSED = 2;
    private static final int REDIRECTED = 3;
    private static final int UNKNOWN = 4;

    @Override
    public void write(NodeOutcome value, WireWriter out) {
        switch (value) {
            case Outcome.Done done -> {
                out.u8(DONE).i64(done.shard().value());
                ReadPositionCodec.INSTANCE.write(done.position(), out);
                HybridTimeCodec.INSTANCE.write(done.stamp(), out);
                ReplicaEvidenceCodec.INSTANCE.write(done.evidence(), out);
                ResultCodec.INSTANCE.write(done.result(), out);
            }
            case Refusal refused -> RefusalCodec.INSTANCE.write(refused, out.u8(REFUSED));
            case Outcome.Redirected redirected ->
                    out.u8(REDIRECTED)
                            .i64(redirected.shard().value())
                            .i64(redirected.leader().value())
                            .varint(redirected.epoch());
            case Outcome.Unknown unknown -> out.u8(UNKNOWN).text(unknown.reason());
        }
    }

    @Override
    public NodeOutcome read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case DONE -> done(in);
            case REFUSED -> RefusalCodec.INSTANCE.read(in);
            case REDIRECTED ->
                    new Outcome.Redirected(
                            new ShardId(in.i64()), new NodeId(in.i64()), in.varint());
            case UNKNOWN -> new Outcome.Unknown(in.text());
            default -> throw new MalformedDataException("unknown kind of outcome: " + kind);
        };
    }

    private static NodeOutcome done(WireReader in) {
        var shard = new ShardId(in.i64());
        var reached = ReadPositionCodec.INSTANCE.read(in);
        var stamp = HybridTimeCodec.INSTANCE.read(in);
        var evidence = ReplicaEvidenceCodec.INSTANCE.read(in);
        return new Outcome.Done(ResultCodec.INSTANCE.read(in), shard, reached, stamp, evidence);
    }
}
