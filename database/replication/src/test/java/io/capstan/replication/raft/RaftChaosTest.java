package io.capstan.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Outcome;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.protocol.ReplicationOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Random faults by seed: lost, duplicated and reordered messages, partitions, crashes, slow disks,
/// changes of members and leaders. The invariants hold after every step, reads are linearizable,
/// and once the faults are over the group serves again.
final class RaftChaosTest {
    private static final int STEPS = 3000;

    private static ReplicationOptions tight() {
        ReplicationOptions d = ReplicationOptions.DEFAULT;
        return new ReplicationOptions(
                d.heartbeatInterval(),
                d.electionTimeout(),
                d.maxClockDrift(),
                d.maxClockErrorMillis(),
                8,
                4096,
                4,
                8192,
                40,
                1 << 20,
                64,
                16,
                64,
                2,
                1 << 14,
                8,
                Duration.ofSeconds(2),
                true,
                d.maxCellRowBytes());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
    void invariantsAndLinearizableReadsHoldUnderFaults(long seed) {
        ChaosRun chaos = new ChaosRun(seed);
        chaos.run();
        chaos.heal();
        chaos.checkConvergence();
    }

    /// The last write that one session knows.
    record SessionWrite(HybridTime stamp, long index) {}

    /// One run.
    static final class ChaosRun {
        final long seed;
        final Randomness random;
        final TestGroup group = TestGroup.of(tight(), 3);
        final TreeMap<RequestId, Long> readFloor = new TreeMap<>();
        final List<RequestId> puts = new ArrayList<>();
        final TreeMap<Long, Long> knownBy = new TreeMap<>();
        long known;
        SessionWrite session = new SessionWrite(HybridTime.ZERO, 0);
        long nextReplica = 4;
        double lossRate;
        double duplicateRate;
        int maxDeliveriesPerStep;
        int answersSeen;
        int reads;

        ChaosRun(long seed) {
            this.seed = seed;
            random = new Randomness(seed);
            lossRate = random.nextDouble() * 0.2;
            duplicateRate = random.nextDouble() * 0.2;
            maxDeliveriesPerStep = 1 + random.below(12);
            for (TestMember member : group.members.values())
                member.wallSkewMillis = random.between(-200, 200);
        }

        void run() {
            for (int i = 0; i < STEPS; i++) {
                step();
                checkAnswers();
            }
        }

        private TestMember any() {
            return random.pick(List.copyOf(group.members.values()));
        }

        private void step() {
            TestMember one = any();
            switch (random.below(100)) {
                case 0 -> {
                    one.crash();
                }
                case 1, 2 -> {
                    if (!one.up) one.restart();
                }
                case 3 -> {
                    long cut = one.id.value();
                    group.partition(cut, any().id.value());
                }
                case 4, 5 -> group.heal();
                case 6 -> one.autoSync = !one.autoSync;
                case 7 -> transfer(one);
                case 8 -> change(one);
                case 9 -> changeLivenessOrPressure(one);
                case 10, 11, 12, 13, 14, 15 -> read(one);
                case 16, 17, 18, 19, 20, 21, 22, 23, 24, 25 -> put(one);
                case 26, 27, 28, 29, 30, 31 -> tick(random.between(1, 60));
                case 32 -> tick(random.between(100, 1500));
                case 33, 34, 35, 36, 37 -> one.sync(1 + random.below(3));
                default -> {
                    for (int i = random.below(maxDeliveriesPerStep); i >= 0; i--) deliver();
                }
            }
            one.runUntilIdle();
        }

        private void tick(long millis) {
            group.nanos += millis * 1_000_000;
            for (TestMember member : group.members.values()) member.fireDue();
        }

        private void deliver() {
            if (group.network.isEmpty()) {
                tick(random.between(1, 40));
                for (TestMember member : group.members.values()) member.runUntilIdle();
                return;
            }
            int which = random.chance(0.7) ? 0 : random.below(group.network.size());
            TestGroup.SentMessage letter = group.network.get(which);
            if (random.chance(duplicateRate)) group.duplicate(letter);
            if (random.chance(lossRate)) group.drop(l -> l.number() == letter.number());
            else group.deliver(l -> l.number() == letter.number());
            TestMember to = group.get(letter.to().value());
            if (to != null) to.runUntilIdle();
        }

        private void put(TestMember some) {
            TestMember at = some;
            for (TestMember member : group.members.values())
                if (member.leads() && random.chance(0.7)) at = member;
            if (!at.up) return;
            puts.add(group.put(at.id.value(), "p" + puts.size()));
        }

        private void read(TestMember at) {
            if (!at.up) return;
            reads++;
            long to = at.id.value();
            switch (random.below(5)) {
                case 0 -> readFloor.put(group.read(to, Consistency.EVENTUAL), 0L);
                case 1 -> {
                    // No write acknowledged before the bound may be missing.
                    long staleness = random.between(50, 2000);
                    var bounded = new Consistency.Bounded(Duration.ofMillis(staleness));
                    readFloor.put(
                            group.read(to, bounded), knownAt(group.nanos - staleness * 1_000_000));
                }
                case 2 -> {
                    // A session that knows only the times of its writes.
                    SessionToken token = new SessionToken(session.stamp(), new TreeMap<>());
                    readFloor.put(group.read(to, Consistency.CAUSAL, token), session.index());
                }
                default -> readFloor.put(group.read(to, Consistency.LINEARIZABLE), known);
            }
        }

        private long knownAt(long nanos) {
            var entry = knownBy.floorEntry(nanos);
            return entry == null ? 0 : entry.getValue();
        }

        private void transfer(TestMember at) {
            if (at.leads())
                group.administer(at.id.value(), new AdminOperation.TransferLeadership(any().id));
        }

        private void changeLivenessOrPressure(TestMember at) {
            if (random.nextBoolean()) {
                NodeId node = new NodeId(any().id.value());
                Liveness liveness = random.nextBoolean() ? Liveness.DEAD : Liveness.SUSPECTED;
                at.step(new ActorInput.PeerLivenessChanged<>(node, liveness));
            } else {
                ResourcePressure.Level level =
                        random.chance(0.2)
                                ? ResourcePressure.Level.STALLED
                                : ResourcePressure.Level.NORMAL;
                at.step(
                        new ActorInput.PressureChanged<>(
                                new ResourcePressure(ResourcePressure.Resource.DISK, level)));
            }
        }

        private void change(TestMember at) {
            if (!at.leads()) return;
            var members = at.raft().configurations.descriptor().members();
            List<AdminOperation.MemberChange> changes = new ArrayList<>();
            if (members.size() < 5 && nextReplica < 9) {
                long id = nextReplica++;
                group.addUninitialized(id);
                changes.add(new AdminOperation.MemberChange.AddVoter(TestGroup.member(id)));
            }
            if (members.size() > 3 && random.nextBoolean()) {
                var gone = random.pick(members).replica();
                changes.add(new AdminOperation.MemberChange.Remove(gone));
            }
            if (changes.isEmpty())
                changes.add(new AdminOperation.MemberChange.AddVoter(random.pick(members)));
            group.change(at.id.value(), changes.toArray(AdminOperation.MemberChange[]::new));
        }

        /// Checks that reads show at least what clients had seen when they began.
        private void checkAnswers() {
            for (TestMember member : group.members.values()) {
                for (TestMember.RequestOutcome one : member.answers)
                    if (one.outcome() instanceof Outcome.Done done) {
                        known = Math.max(known, done.position().position().index());
                        if (done.position().position().index() > session.index()
                                && random.chance(0.3))
                            session =
                                    new SessionWrite(
                                            done.stamp(), done.position().position().index());
                    }
                member.answers.removeIf(a -> readFloor.containsKey(a.id()));
                long newest = known;
                for (TestMember.ServedRead one : member.served) {
                    Long floor = readFloor.remove(one.id());
                    if (floor == null) continue;
                    assertThat(one.index())
                            .as("seed %s: read %s at %s%s", seed, one.id(), member, group)
                            .isGreaterThanOrEqualTo(floor);
                    newest = Math.max(newest, one.index());
                }
                known = newest;
                knownBy.put(group.nanos, known);
                member.served.clear();
            }
        }

        void heal() {
            group.heal();
            for (TestMember member : group.members.values()) {
                member.autoSync = true;
                if (!member.up) member.restart();
                member.step(
                        new ActorInput.PressureChanged<>(
                                new ResourcePressure(
                                        ResourcePressure.Resource.DISK,
                                        ResourcePressure.Level.NORMAL)));
            }
            group.advance(Duration.ofSeconds(8));
        }

        void checkConvergence() {
            TestMember leader = group.elect();
            RequestId last = group.put(leader.id.value(), "last");
            group.advance(Duration.ofSeconds(2));
            assertThat(group.isDone(last)).as("seed %s%s", seed, group).isTrue();
            for (var member : leader.raft().configurations.descriptor().members())
                assertThat(group.get(member.replica().value()).disk.state)
                        .as("seed %s: %s%s", seed, member, group)
                        .isEqualTo(leader.disk.state);
            assertThat(leader.disk.state).doesNotHaveDuplicates();
            for (RequestId put : puts)
                assertThat(group.outcomes(put).size()).as("seed %s: %s", seed, put).isLessThan(2);
        }

        EnumSet<RaftMark> marks() {
            EnumSet<RaftMark> marks = EnumSet.noneOf(RaftMark.class);
            for (TestMember member : group.members.values())
                for (var fact : member.facts)
                    if (fact
                            instanceof
                            io.capstan.kernel.actor.ActorEvent.MarkReached(RaftMark mark))
                        marks.add(mark);
            return marks;
        }
    }
}
