package io.capstan.gatewaysim.kafka;

import io.capstan.gatewaysim.kafka.wire.Call;
import io.capstan.gatewaysim.kafka.wire.GroupCalls;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/// A member of the [Group]. Between its heartbeats it advances the offset of one of its partitions.
final class Member {
    /// The shortest that Kafka allows.
    private static final int SESSION_MILLIS = 6_000;

    private static final int HEARTBEAT_MILLIS = 1_000;
    private static final List<Errors> REJOIN =
            List.of(
                    Errors.MEMBER_ID_REQUIRED,
                    Errors.UNKNOWN_MEMBER_ID,
                    Errors.ILLEGAL_GENERATION,
                    Errors.REBALANCE_IN_PROGRESS);

    private final KafkaClients clients;
    private final Group group;
    private final String name;
    private final Caller caller;
    private String id = "";
    private int generation;

    /// The owner of each partition; empty during a rebalance.
    private List<String> owners = List.of();

    /// The generation of its last commit without an answer. That could arrive after a further one.
    private int doubtfulGeneration;

    private boolean stalls;
    private boolean hasQuit;

    Member(KafkaClients clients, Group group, String name) {
        this.clients = clients;
        this.group = group;
        this.name = name;
        caller = new Caller(clients, name);
    }

    boolean hasAssignment() {
        return !owners.isEmpty();
    }

    /// Its next commit comes after its session has expired.
    void stall() {
        stalls = true;
    }

    void quit(boolean leaves) {
        hasQuit = true;
        caller.disconnect();
        if (leaves && !id.isEmpty()) caller.send(group.calls.leave(id), _ -> caller.disconnect());
    }

    void join() {
        owners = List.of();
        call(
                group.calls.join(id, SESSION_MILLIS),
                this::join,
                joined -> {
                    id = joined.member();
                    generation = joined.generation();
                    group.joined(joined);
                    sync(joined.members());
                });
    }

    /// Each attempt of the leader assigns differently, and tells every member all of it.
    private void sync(List<String> members) {
        SortedMap<String, String> assignments = new TreeMap<>();
        if (!members.isEmpty()) {
            String text =
                    group.offsets.stream()
                            .map(_ -> clients.random.pick(members))
                            .collect(Collectors.joining(" "));
            String unique = text + " " + clients.nowMillis();
            members.forEach(member -> assignments.put(member, unique));
        }
        call(
                group.calls.sync(id, generation, assignments),
                () -> sync(members),
                assignment -> {
                    group.synced(generation, assignment);
                    owners = List.of(assignment.split(" ", -1));
                    heartbeat();
                });
    }

    private void heartbeat() {
        clients.after(
                HEARTBEAT_MILLIS,
                () -> call(group.calls.heartbeat(id, generation), this::heartbeat, _ -> consume()));
    }

    private void consume() {
        CommittedOffset offset = clients.random.pick(group.offsets);
        if (!owners.get(offset.log.partition.index()).equals(id)
                || generation == doubtfulGeneration) heartbeat();
        else
            offset.fetch(
                    caller,
                    fetched -> {
                        clients.after(
                                stalls ? 2L * SESSION_MILLIS : 0,
                                () -> commit(offset, fetched + 1));
                        stalls = false;
                    });
    }

    private void commit(CommittedOffset offset, long next) {
        int newest = group.newestGeneration();
        if (generation < newest) clients.mark(KafkaPlan.Mark.COMMIT_OF_OLD_GENERATION);
        offset.sent(next);
        Runnable unanswered =
                () -> {
                    doubtfulGeneration = generation;
                    heartbeat();
                };
        call(
                group.calls.commit(id, generation, offset.log.partition, next),
                unanswered,
                _ -> {
                    clients.check(
                            generation >= newest,
                            ViolationCollector.LEASE,
                            "%s has committed in generation %s after %s",
                            name,
                            generation,
                            newest);
                    offset.acknowledged(next);
                    heartbeat();
                });
    }

    /// Joins again if the group says so.
    private <T> void call(Call<T> call, Runnable retry, Consumer<T> then) {
        if (hasQuit) return;
        caller.send(
                call,
                hasAssignment() ? 2 * HEARTBEAT_MILLIS : SESSION_MILLIS + 2 * HEARTBEAT_MILLIS,
                reply -> {
                    caller.expect(call, reply, REJOIN);
                    if (reply.isOk()) then.accept(reply.value());
                    else if (reply.isRetriable()) {
                        if (!hasQuit) caller.disconnect();
                        clients.later(retry);
                    } else {
                        if (reply.error() == Errors.UNKNOWN_MEMBER_ID) id = "";
                        if (reply.error() == Errors.MEMBER_ID_REQUIRED)
                            id = ((GroupCalls.Joined) reply.value()).member();
                        join();
                    }
                });
    }
}
