package io.capstan.gatewaysim.kafka;

import io.capstan.gatewaysim.kafka.wire.GroupCalls;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.function.LongConsumer;

/// What the clients know about a group's offset in one partition. They only ever commit a higher
/// one than they have fetched.
///
/// Law: it never goes back, and is one that a client has sent (`linearizability`).
final class CommittedOffset {
    final GroupCalls group;
    final PartitionLog log;
    private final KafkaClients clients;
    private long least;
    private long most;

    CommittedOffset(KafkaClients clients, GroupCalls group, PartitionLog log) {
        this.clients = clients;
        this.group = group;
        this.log = log;
    }

    void sent(long offset) {
        most = Math.max(most, offset);
    }

    void acknowledged(long offset) {
        least = Math.max(least, offset);
    }

    void fetch(Caller caller, LongConsumer then) {
        long before = least;
        caller.require(
                group.committed(log.partition),
                offset -> {
                    clients.check(
                            offset >= before && offset <= most,
                            ViolationCollector.LINEARIZABILITY,
                            "the group %s has offset %s in %s instead of %s to %s",
                            group.group(),
                            offset,
                            log.partition,
                            before,
                            most);
                    acknowledged(offset);
                    then.accept(offset);
                });
    }
}
