package io.capstan.sim.detection;

import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.actor.Liveness;
import io.capstan.membership.swim.SwimMark;
import io.capstan.membership.swim.SwimMember;
import io.capstan.membership.swim.SwimMessage;
import io.capstan.membership.swim.SwimOptions;
import io.capstan.membership.swim.SwimOutput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// SWIM, with or without Lifeguard: one probe per second.
final class SwimDetectorInstance implements DetectorInstance<SwimMessage>, SwimOutput {
    private final SwimMember member;
    private final DetectorOutput<SwimMessage> output;

    SwimDetectorInstance(
            int self,
            int incarnation,
            int nodes,
            boolean lifeguard,
            Randomness random,
            DetectorOutput<SwimMessage> output) {
        this.output = output;
        SwimOptions options =
                SwimOptions.ofTick(Duration.ofNanos(DetectorSimulation.TICK_NANOS), lifeguard);
        member = new SwimMember(new NodeId(self), incarnation, options, random);
        List<NodeId> others = new ArrayList<>();
        for (int other = 1; other <= nodes; other++)
            if (other != self) others.add(new NodeId(other));
        member.setMembers(others);
    }

    @Override
    public void tick(long nowNanos) {
        member.tick(nowNanos, this);
    }

    @Override
    public void received(int from, SwimMessage message, long nowNanos) {
        member.on(new NodeId(from), message, nowNanos, this);
    }

    @Override
    public void send(NodeId to, SwimMessage message) {
        output.send((int) to.value(), message);
    }

    @Override
    public void livenessChanged(NodeId other, Liveness liveness) {
        output.livenessChanged((int) other.value(), liveness);
    }

    @Override
    public void mark(SwimMark mark) {}
}
