package io.capstan.gatewaysim.kafka;

import io.capstan.gatewaysim.kafka.wire.GroupCalls;
import io.capstan.gatewaysim.kafka.wire.Partition;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A consumer group whose [Member]s come and go.
///
/// Laws
/// 1. A generation has one leader and one assignment (`agreement`).
/// 2. Once a client knows of a generation, no commit of an earlier one is accepted (`lease`).
/// 3. Without faults a member gets an assignment, and dead ones are removed (`liveness`).
final class Group {
    private static final int MAX_MEMBERS = 3;

    final GroupCalls calls = new GroupCalls("readers");
    final List<CommittedOffset> offsets;
    private final KafkaClients clients;
    private final List<Member> members = new ArrayList<>();
    private final NavigableMap<Integer, String> leaderByGeneration = new TreeMap<>();
    private final Map<Integer, String> assignmentByGeneration = new TreeMap<>();
    private int joiners;

    Group(KafkaClients clients, List<PartitionLog> logs) {
        this.clients = clients;
        offsets = logs.stream().map(log -> new CommittedOffset(clients, calls, log)).toList();
    }

    /// A group without members and offsets may be forgotten, and then counts its generations anew.
    void create(Caller caller, Runnable done) {
        caller.insist(
                calls.commit(
                        "", GroupCalls.NO_GENERATION, new Partition(Topic.RESULTS.name(), 0), 0),
                _ -> done.run());
    }

    void step() {
        if (clients.random.below(MAX_MEMBERS) >= members.size()) add();
        else if (clients.random.chance(0.25))
            members.remove(clients.random.below(members.size())).quit(clients.random.nextBoolean());
        else if (clients.random.chance(0.25)) clients.random.pick(members).stall();
    }

    private void add() {
        members.add(new Member(clients, this, "member" + ++joiners));
        members.getLast().join();
    }

    void joined(GroupCalls.Joined joined) {
        requireSame(leaderByGeneration, joined.generation(), joined.leader());
        if (joined.members().size() > 1) clients.mark(KafkaPlan.Mark.PARTITIONS_SHARED);
    }

    /// `assignment` has the partitions of all members.
    void synced(int generation, String assignment) {
        requireSame(assignmentByGeneration, generation, assignment);
    }

    private void requireSame(Map<Integer, String> byGeneration, int generation, String found) {
        String first = byGeneration.computeIfAbsent(generation, _ -> found);
        clients.check(
                first.equals(found),
                ViolationCollector.AGREEMENT,
                "generation %s has both %s and %s",
                generation,
                first,
                found);
    }

    int newestGeneration() {
        return leaderByGeneration.lastKey();
    }

    void end(Caller caller, Runnable done) {
        if (members.isEmpty()) add();
        clients.await(
                () -> members.stream().anyMatch(Member::hasAssignment),
                () -> {
                    members.forEach(member -> member.quit(false));
                    awaitEmpty(caller, done);
                });
    }

    private void awaitEmpty(Caller caller, Runnable done) {
        caller.require(
                calls.countMembers(),
                count -> {
                    if (count > 0) clients.after(1_000, () -> awaitEmpty(caller, done));
                    else
                        KafkaClients.inTurn(
                                offsets.stream()
                                        .<Consumer<Runnable>>map(
                                                each -> next -> each.fetch(caller, _ -> next.run()))
                                        .toList(),
                                done);
                });
    }
}
