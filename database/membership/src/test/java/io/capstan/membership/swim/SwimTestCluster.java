package io.capstan.membership.swim;

import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.actor.Liveness;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.TreeSet;
import java.util.stream.LongStream;

/// Simulates members 1 to n, in ticks of 100 ms. Messages take no time within a tick. Links can be
/// cut in one direction; members can be stopped and restarted.
final class SwimTestCluster {
    private static final long TICK = 100_000_000;

    private record SentMessage(int from, int to, SwimMessage message) {}

    private final class TestMember implements SwimOutput {
        final int number;
        SwimMember swim;
        int life = 1;
        boolean up = true;
        int pings;
        final List<SwimMark> marks = new ArrayList<>();
        final List<String> told = new ArrayList<>();

        TestMember(int number, int size) {
            this.number = number;
            swim = make(number, life, size);
        }

        @Override
        public void send(NodeId to, SwimMessage message) {
            if (message instanceof SwimMessage.Ping) pings++;
            wire.add(new SentMessage(number, (int) to.value(), message));
        }

        @Override
        public void livenessChanged(NodeId member, Liveness liveness) {
            told.add(member + " " + liveness);
        }

        @Override
        public void mark(SwimMark mark) {
            marks.add(mark);
        }
    }

    private final boolean lifeguard;
    private final Randomness random;
    private final List<TestMember> members = new ArrayList<>();
    private final Queue<SentMessage> wire = new ArrayDeque<>();
    private final TreeSet<String> cuts = new TreeSet<>();
    private double loss;
    private long now;

    SwimTestCluster(int size, boolean lifeguard, long seed) {
        this.lifeguard = lifeguard;
        random = new Randomness(seed);
        for (int i = 1; i <= size; i++) members.add(new TestMember(i, size));
    }

    private SwimMember make(int number, int life, int size) {
        SwimMember made =
                new SwimMember(
                        new NodeId(number),
                        life,
                        SwimOptions.ofTick(Duration.ofNanos(TICK), lifeguard),
                        random.stream("n" + number + "/" + life));
        made.setMembers(others(number, size));
        return made;
    }

    static List<NodeId> others(int number, int size) {
        return LongStream.rangeClosed(1, size)
                .filter(other -> other != number)
                .mapToObj(NodeId::new)
                .toList();
    }

    void run(int ticks) {
        for (int i = 0; i < ticks; i++) {
            now += TICK;
            for (TestMember member : members) if (member.up) member.swim.tick(now, member);
            deliver();
        }
    }

    private void deliver() {
        for (SentMessage sent = wire.poll(); sent != null; sent = wire.poll()) {
            TestMember to = member(sent.to);
            if (!to.up || cuts.contains(sent.from + ">" + sent.to) || random.chance(loss)) continue;
            to.swim.on(new NodeId(sent.from), sent.message, now, to);
            to.swim.checkInvariants();
        }
    }

    void lose(double part) {
        loss = part;
    }

    void cut(int from, int to) {
        cuts.add(from + ">" + to);
    }

    void heal() {
        cuts.clear();
    }

    void stop(int number) {
        member(number).up = false;
    }

    void start(int number) {
        TestMember member = member(number);
        member.up = true;
        member.swim = make(number, ++member.life, members.size());
    }

    /// Continues a stopped member with its old state, as after a pause.
    void resume(int number) {
        member(number).up = true;
    }

    /// Delivers an update to a member.
    void deliverUpdate(int number, MemberUpdate claim) {
        TestMember member = member(number);
        SwimMessage.Ping ping = new SwimMessage.Ping(0, List.of(claim));
        member.swim.on(claim.reporter(), ping, now, member);
        wire.clear();
    }

    SwimMember swim(int number) {
        return member(number).swim;
    }

    Liveness liveness(int of, int about) {
        return swim(of).liveness(new NodeId(about));
    }

    /// Whether all running members report this state for `about`.
    boolean allReport(int about, Liveness liveness) {
        return members.stream()
                .filter(each -> each.up && each.number != about)
                .allMatch(each -> liveness(each.number, about) == liveness);
    }

    List<SwimMark> marks(int number) {
        return member(number).marks;
    }

    List<String> livenessChanges(int number) {
        return member(number).told;
    }

    int pings(int number) {
        return member(number).pings;
    }

    long now() {
        return now;
    }

    private TestMember member(int number) {
        return members.get(number - 1);
    }
}
