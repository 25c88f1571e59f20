package io.capstan.gatewaysim.kafka;

import io.capstan.gatewaysim.kafka.wire.Call;
import io.capstan.gatewaysim.kafka.wire.Event;
import io.capstan.gatewaysim.kafka.wire.Reply;
import io.capstan.gatewaysim.kafka.wire.Session;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An idempotent producer of one partition. It pipelines its batches, and after a failure sends all
/// unacknowledged ones through another node.
///
/// Law: its batches get ascending offsets, and none is out of order (`sequence`).
final class Appender {
    /// As many as a partition remembers.
    private static final int MAX_IN_FLIGHT = 5;

    private static final int KEYS = 3;

    private record Batch(List<Event> events, Call<Long> call) {}

    private final KafkaClients clients;
    private final PartitionLog log;
    private final String name;
    private final Caller caller;
    private final ArrayDeque<Batch> unacknowledged = new ArrayDeque<>();
    private final List<String> keys = new ArrayList<>();
    private @Nullable Session session;
    private int attempt;
    private boolean isPausing;
    private int serial;
    private long lastOffset = -1;

    Appender(KafkaClients clients, PartitionLog log, String name) {
        this.clients = clients;
        this.log = log;
        this.name = name;
        caller = new Caller(clients, name);
        caller.require(Session.idempotent(), begun -> session = begun);
    }

    boolean isReady() {
        return session != null;
    }

    void step() {
        for (int left = 1 + clients.random.below(3);
                left > 0 && unacknowledged.size() < MAX_IN_FLIGHT;
                left--) append();
        // The retry then races with the first copy.
        if (clients.random.chance(0.15))
            clients.after(clients.random.below(10), caller::disconnect);
    }

    private void append() {
        List<Event> events =
                Stream.generate(this::nextEvent).limit(1 + clients.random.below(3)).toList();
        log.sent(events, Optional.empty());
        var batch =
                new Batch(
                        events,
                        Objects.requireNonNull(session)
                                .produce(log.partition, clients.nowMillis(), events));
        unacknowledged.add(batch);
        clients.openSteps++;
        if (!isPausing) send(batch);
    }

    private Event nextEvent() {
        while (keys.size() < KEYS) keys.add(name + "." + ++serial);
        int index = clients.random.below(KEYS);
        return clients.random.chance(0.1)
                ? Event.tombstone(keys.remove(index))
                : Event.of(keys.get(index), Integer.toString(++serial));
    }

    private void send(Batch batch) {
        int sentIn = attempt;
        caller.send(
                batch.call,
                reply -> {
                    if (sentIn != attempt) return;
                    if (reply.isRetriable()) retry();
                    else answered(batch, reply);
                });
    }

    private void answered(Batch batch, Reply<Long> reply) {
        clients.check(
                reply.isOk() && reply.value() > lastOffset,
                ViolationCollector.SEQUENCE,
                "%s got %s and offset %s for %s, after offset %s",
                name,
                reply.error().name(),
                reply.value(),
                batch.events,
                lastOffset);
        if (reply.value() < log.end()) clients.mark(KafkaPlan.Mark.OLDER_OFFSET_ANSWERED);
        log.acknowledged(batch.events, reply.value());
        lastOffset = reply.value() + batch.events.size() - 1;
        unacknowledged.remove();
        clients.openSteps--;
    }

    private void retry() {
        attempt++;
        isPausing = true;
        caller.disconnect();
        clients.after(
                clients.random.below(200),
                () -> {
                    isPausing = false;
                    List.copyOf(unacknowledged).forEach(this::send);
                });
    }
}
