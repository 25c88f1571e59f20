package io.capstan.gatewaysim.kafka;

import io.capstan.gatewaysim.kafka.wire.Call;
import io.capstan.gatewaysim.kafka.wire.Fetched;
import io.capstan.gatewaysim.kafka.wire.LogCalls;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/// A consumer without a group, at one isolation level. The [PartitionLog]s judge what it gets.
///
/// Law: an offset is out of range only before the log's start (`linearizability`).
final class Reader {
    /// The smallest one still lets one batch through.
    private static final List<Integer> FETCH_BYTES = List.of(1, 400, 1 << 20);

    private static final int MAX_WAIT_MILLIS = 500;

    private final KafkaClients clients;
    private final Caller caller;
    private final boolean readsCommitted;
    private final Map<String, Long> positionByPartition = new TreeMap<>();
    private boolean isBusy;

    Reader(KafkaClients clients, Caller caller, boolean readsCommitted) {
        this.clients = clients;
        this.caller = caller;
        this.readsCommitted = readsCommitted;
    }

    void step(PartitionLog log) {
        if (isBusy) return;
        isBusy = true;
        clients.openSteps++;
        if (clients.random.chance(0.3)) caller.disconnect();
        String name = log.partition.toString();
        long from =
                clients.random.chance(0.25)
                        ? clients.random.below(log.end() + 1)
                        : positionByPartition.getOrDefault(name, 0L);
        fetch(
                log,
                from,
                clients.random.pick(FETCH_BYTES),
                fetched -> {
                    positionByPartition.put(name, fetched.next());
                    isBusy = false;
                    clients.openSteps--;
                });
    }

    /// Reads from the start, until no transaction is open.
    void readAll(PartitionLog log, Runnable done) {
        readOn(log, 0, done);
    }

    private void readOn(PartitionLog log, long from, Runnable done) {
        fetch(
                log,
                from,
                FETCH_BYTES.getLast(),
                fetched -> {
                    if (fetched.next() >= Math.max(log.end(), fetched.highWatermark())) done.run();
                    else if (fetched.next() > from) readOn(log, fetched.next(), done);
                    else clients.later(() -> readOn(log, from, done));
                });
    }

    /// Goes on at the log's start if that is later.
    void fetch(PartitionLog log, long from, int maxBytes, Consumer<Fetched> then) {
        Consumer<Fetched> judge = log.beginFetch(from, readsCommitted);
        Call<Fetched> call =
                LogCalls.fetch(
                        log.partition,
                        from,
                        readsCommitted,
                        maxBytes,
                        clients.random.below(2) * MAX_WAIT_MILLIS);
        caller.insist(
                call,
                reply -> {
                    caller.expect(call, reply, List.of(Errors.OFFSET_OUT_OF_RANGE));
                    if (reply.isOk()) judge.andThen(then).accept(reply.value());
                    else
                        caller.require(
                                LogCalls.listOffset(log.partition, LogCalls.EARLIEST),
                                start -> {
                                    clients.check(
                                            start > from,
                                            ViolationCollector.LINEARIZABILITY,
                                            "offset %s of %s is out of range, although the log starts at %s",
                                            from,
                                            log.partition,
                                            start);
                                    log.startsAt(start);
                                    fetch(log, start, maxBytes, then);
                                });
                });
    }
}
