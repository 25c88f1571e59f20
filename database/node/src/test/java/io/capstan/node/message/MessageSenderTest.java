package io.capstan.node.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.port.Network;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.ReadPositionCodec;
import io.capstan.node.link.LinkTable;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessageSenderTest implements Network {
    private final List<Envelope> sent = new ArrayList<>();

    @Override
    public void send(NodeId to, Priority priority, Bytes frame) {
        sent.addAll(FrameCodec.decode(frame).envelopes());
    }

    @Override
    public void sendToAddress(String address, Bytes frame) {
        throw new AssertionError(address);
    }

    @Test
    void aClientGetsACausalPastInAMessageThatOlderOnesSkip() {
        HybridTime time = HybridTime.ofMillis(7);
        LatestWrites write = LatestWrites.of(new ShardId(4), new ReplicaId(1), time);
        var reached = new ReadPosition(new Position.CausalPast(write, LatestWrites.NONE), time);
        var done = new Outcome.Done(Result.WRITTEN, new ShardId(4), reached, time);
        var frames = new OutgoingFrames(this, new LinkTable(), new ClusterId(1), new NodeId(1), 1);

        new MessageSender(frames, ClusterVersion.NEVER_RAISED)
                .sendOutcome(new NodeId(-1), new RequestId(new ClientId(1), 1), done);
        frames.flush(time, 0);

        assertThat(sent)
                .extracting(Envelope::kind)
                .containsExactly(Envelope.OUTCOME, Envelope.CAUSAL_PAST);
        assertThat(MessageSender.decodeOutcome(sent.getFirst()).outcome())
                .isEqualTo(done.withPosition(new ReadPosition(Position.CausalPast.STAND_IN, time)));
        assertThat(ReadPositionCodec.INSTANCE.decode(sent.getLast().body())).isEqualTo(reached);
    }
}
