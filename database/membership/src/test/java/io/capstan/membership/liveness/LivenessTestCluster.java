package io.capstan.membership.liveness;

import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.kernel.trace.CoverageMark;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.LongStream;

/// Simulates nodes 1 to n that run only failure detection, one millisecond at a time. Messages
/// arrive after one millisecond. Links can be cut in one direction; nodes can be paused, stopped
/// and restarted. Messages to a paused node wait until it continues.
final class LivenessTestCluster {
    private static final long NEVER = Long.MAX_VALUE;

    private record DirectedLink(int from, int to) implements Comparable<DirectedLink> {
        @Override
        public int compareTo(DirectedLink other) {
            return from != other.from ? from - other.from : to - other.to;
        }
    }

    private static final class TestNode {
        final int number;
        LivenessActor actor;
        long incarnation = 1;
        final List<ActorInput<LivenessMessage>> inbox = new ArrayList<>();
        final RecordingOutbox<LivenessMessage> out = new RecordingOutbox<>();
        final List<RecordingOutbox.SentMessage<LivenessMessage>> everSent = new ArrayList<>();
        long beatAt;
        long awayUntil;
        boolean stopped;

        TestNode(int number, LivenessActor actor) {
            this.number = number;
            this.actor = actor;
        }
    }

    private final List<TestNode> nodes = new ArrayList<>();
    private final TreeSet<DirectedLink> cuts = new TreeSet<>();
    private long millis = 5;

    LivenessTestCluster(int size) {
        for (int i = 1; i <= size; i++) nodes.add(new TestNode(i, actor(i, 1, size)));
    }

    void run(long forMillis) {
        for (long until = millis + forMillis; millis < until; millis++)
            for (TestNode node : nodes) if (!node.stopped && node.awayUntil <= millis) turn(node);
    }

    private void turn(TestNode node) {
        for (ActorInput<LivenessMessage> input : List.copyOf(node.inbox)) step(node, input);
        node.inbox.clear();
        if (node.beatAt > millis) return;
        node.beatAt = NEVER;
        step(node, new ActorInput.TimerFired<>(LivenessActor.HEARTBEAT));
        node.beatAt = millis + node.out.delay(LivenessActor.HEARTBEAT).toMillis();
    }

    private void step(TestNode node, ActorInput<LivenessMessage> input) {
        node.actor.on(now(), input, node.out);
        node.actor.checkInvariants();
        for (var sent : node.out.sent) deliver(node, sent);
        node.everSent.addAll(node.out.sent);
        node.out.sent.clear();
    }

    private void deliver(TestNode from, RecordingOutbox.SentMessage<LivenessMessage> sent) {
        TestNode to = node((int) sent.to().node().value());
        if (to.stopped || cuts.contains(new DirectedLink(from.number, to.number))) return;
        to.inbox.add(new ActorInput.MessageReceived<>(address(from), sent.message()));
    }

    void repeatLastHeartbeat(int from, int to, int times) {
        var last =
                node(from).everSent.stream()
                        .filter(sent -> isHeartbeat(sent, to))
                        .reduce((earlier, later) -> later)
                        .orElseThrow();
        for (int i = 0; i < times; i++)
            node(to).inbox
                    .add(new ActorInput.MessageReceived<>(address(node(from)), last.message()));
    }

    void cut(int from, int to) {
        cuts.add(new DirectedLink(from, to));
    }

    void heal() {
        cuts.clear();
    }

    void pause(int number, long forMillis) {
        node(number).awayUntil = millis + forMillis;
    }

    void stop(int number) {
        node(number).stopped = true;
        node(number).inbox.clear();
    }

    void restart(int number) {
        TestNode node = node(number);
        node.stopped = false;
        node.actor = actor(number, ++node.incarnation, nodes.size());
        node.out.facts.clear();
        node.beatAt = 0;
    }

    long millis() {
        return millis;
    }

    LivenessActor actor(int number) {
        return node(number).actor;
    }

    Liveness opinion(int of, int about) {
        return actor(of).liveness(new NodeId(about));
    }

    List<ActorEvent.LivenessChanged> suspicions(int number) {
        return node(number).out.facts.stream()
                .filter(ActorEvent.LivenessChanged.class::isInstance)
                .map(ActorEvent.LivenessChanged.class::cast)
                .toList();
    }

    List<CoverageMark> marks(int number) {
        return node(number).out.facts.stream()
                .filter(ActorEvent.MarkReached.class::isInstance)
                .map(fact -> ((ActorEvent.MarkReached) fact).mark())
                .toList();
    }

    int heartbeats(int from, int to) {
        return (int) node(from).everSent.stream().filter(sent -> isHeartbeat(sent, to)).count();
    }

    private static boolean isHeartbeat(RecordingOutbox.SentMessage<LivenessMessage> sent, int to) {
        return sent.to().node().value() == to
                && sent.message() instanceof LivenessMessage.Heartbeat;
    }

    static List<NodeId> everybody(int size) {
        return LongStream.rangeClosed(1, size).mapToObj(NodeId::new).toList();
    }

    /// The neighbours in a ring, which share shards with the node. They matter only in a large
    /// cluster.
    private static List<NodeId> partners(int number, int size) {
        return List.of(new NodeId(number % size + 1L), new NodeId((number + size - 2L) % size + 1));
    }

    private TestNode node(int number) {
        return nodes.get(number - 1);
    }

    private CurrentTime now() {
        return new CurrentTime(
                millis * 1_000_000, new TimeInterval(millis, millis), HybridTime.ofMillis(millis));
    }

    private static ActorAddress address(TestNode node) {
        return ActorAddress.ofNode(new NodeId(node.number));
    }

    private static LivenessActor actor(int number, long incarnation, int size) {
        LivenessActor actor =
                new LivenessActor(
                        new NodeId(number),
                        incarnation,
                        LivenessOptions.DEFAULT,
                        new Randomness(number * 1_000L + incarnation));
        actor.setPeers(everybody(size), partners(number, size));
        return actor;
    }
}
