package io.capstan.gatewaysim.kafka;

import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.gatewaysim.kafka.wire.GroupCalls;
import io.capstan.gatewaysim.kafka.wire.LogCalls;
import io.capstan.gatewaysim.kafka.wire.Session;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// [Appender]s, [Processor]s, [Reader]s and a [Group] on four topics. At the end every transaction
/// must end, all partitions are read at both isolation levels, and the topic with a retention must
/// become empty.
final class KafkaLoad implements ClientLoad {
    private static final int PER_BURST = 3;
    private static final int STEPS_PER_OPERATION = 2;

    /// What exists once the nodes run.
    private final class Parts {
        final KafkaClients clients = new KafkaClients(run, random.stream("clients"));
        final Topic eventsTopic = Topic.events(run.config().seed() % 3 == 0);
        final List<PartitionLog> events = logsOf(eventsTopic);
        final List<PartitionLog> results = logsOf(Topic.RESULTS);
        final PartitionLog state = logsOf(Topic.STATE).getFirst();
        final PartitionLog recent = logsOf(Topic.RECENT).getFirst();

        /// The results come before the state, which only a transaction's known outcome lets judge.
        final List<PartitionLog> logs =
                Stream.of(events, results, List.of(state, recent)).flatMap(List::stream).toList();

        final Caller admin = new Caller(clients, "admin");
        final Group group = new Group(clients, events);
        final List<Reader> readers =
                List.of(
                        new Reader(clients, new Caller(clients, "committed reader"), true),
                        new Reader(clients, new Caller(clients, "uncommitted reader"), false));
        final List<Appender> appenders = new ArrayList<>();
        final List<Processor> processors = new ArrayList<>();

        private List<PartitionLog> logsOf(Topic topic) {
            return IntStream.range(0, topic.partitions())
                    .mapToObj(index -> new PartitionLog(clients, topic, index))
                    .toList();
        }
    }

    private final ExternalWorkload.Run run;
    private final Randomness random;
    private final int planned;
    private @Nullable Parts parts;
    private int started;
    private boolean isStopped;

    KafkaLoad(ExternalWorkload.Run run) {
        this.run = run;
        random = new Randomness(run.config().seed()).stream(KafkaPlan.NAME);
        planned = run.config().workload().operations();
    }

    private Parts parts() {
        return Objects.requireNonNull(parts);
    }

    @Override
    public void addTable(TableSpec spec, TableId id, Guarantees promised) {
        if (parts != null) return;
        parts = new Parts();
        List<Consumer<Runnable>> steps = new ArrayList<>();
        for (Topic topic : List.of(parts().eventsTopic, Topic.RESULTS, Topic.STATE, Topic.RECENT))
            steps.add(next ->
                    parts().admin
                            .insist(
                                    topic.creation(),
                                    reply -> {
                                        parts().admin
                                                .expect(
                                                        topic.creation(),
                                                        reply,
                                                        List.of(Errors.TOPIC_ALREADY_EXISTS));
                                        next.run();
                                    }));
        steps.add(next -> parts().group.create(parts().admin, next));
        KafkaClients.inTurn(steps, () -> addProducers(parts()));
    }

    private static void addProducers(Parts parts) {
        for (PartitionLog log :
                List.of(
                        parts.events.getFirst(),
                        parts.events.getFirst(),
                        parts.events.getLast(),
                        parts.state,
                        parts.recent))
            parts.appenders.add(
                    new Appender(parts.clients, log, "appender" + parts.appenders.size()));
        for (Session.Protocol protocol :
                List.of(Session.Protocol.ONE_EPOCH, Session.Protocol.NEW_EPOCHS)) {
            int index = parts.processors.size();
            var input =
                    new CommittedOffset(
                            parts.clients,
                            new GroupCalls(KafkaPlan.PROCESSORS),
                            parts.events.get(index));
            parts.processors.add(
                    new Processor(
                            parts.clients,
                            new Processor.Task(
                                    "task" + index, protocol, input, parts.results, parts.state),
                            1));
        }
    }

    @Override
    public boolean isReady() {
        return parts != null
                && !parts.appenders.isEmpty()
                && parts.appenders.stream().allMatch(Appender::isReady);
    }

    @Override
    public void start(long forNanos) {
        run.world().setClientsWaiting(() -> parts().clients.openSteps > 0);
        scheduledBurst(run.world().now(), forNanos);
    }

    private void scheduledBurst(long startNanos, long forNanos) {
        if (isOver()) return;
        if (started <= planned * (run.world().now() - startNanos) / forNanos) burst();
        parts().clients.after(random.between(1, 200), () -> scheduledBurst(startNanos, forNanos));
    }

    @Override
    public void burst() {
        for (int i = 0; i < PER_BURST && !isOver(); i++, started++)
            for (int j = 0; j < STEPS_PER_OPERATION; j++) step(parts());
    }

    private void step(Parts parts) {
        int draw = random.below(100);
        int task = random.below(parts.processors.size());
        if (draw < 35) random.pick(parts.appenders).step();
        else if (draw < 60) parts.processors.get(task).step();
        else if (draw < 64) parts.processors.set(task, parts.processors.get(task).replace());
        else if (draw < 88) random.pick(parts.readers).step(random.pick(parts.logs));
        else if (draw < 98) parts.group.step();
        else deleteRecords(parts.recent, random.below(parts.recent.end() + 1));
    }

    private void deleteRecords(PartitionLog log, long before) {
        log.allowDeletion(before);
        parts().admin
                .send(
                        LogCalls.deleteRecords(log.partition, before),
                        reply -> {
                            if (!reply.isOk()) return;
                            parts().clients
                                    .check(
                                            reply.value() >= before,
                                            ViolationCollector.LINEARIZABILITY,
                                            "%s starts at %s after the deletion up to %s",
                                            log.partition,
                                            reply.value(),
                                            before);
                            log.startsAt(reply.value());
                        });
    }

    /// A log shows a lost record, however many others follow it.
    @Override
    public void rereadHotKeys() {}

    private boolean isOver() {
        return isStopped || started >= planned;
    }

    @Override
    public void stop() {
        isStopped = true;
    }

    @Override
    public boolean isDone() {
        return isOver() && parts().clients.openSteps == 0;
    }

    @Override
    public void readAllKeys(Runnable done) {
        Parts all = parts();
        List<Consumer<Runnable>> steps = new ArrayList<>();
        steps.add(next -> all.group.end(all.admin, next));
        steps.add(next -> all.clients.await(() -> all.clients.openSteps == 0, next));
        for (PartitionLog log : all.logs)
            for (Reader reader : all.readers) steps.add(next -> reader.readAll(log, next));
        all.processors.forEach(processor -> steps.add(processor::checkOutputs));
        steps.add(next -> awaitEmpty(all.recent, next));
        KafkaClients.inTurn(steps, done);
    }

    private void awaitEmpty(PartitionLog log, Runnable done) {
        parts().admin
                .require(
                        LogCalls.listOffset(log.partition, LogCalls.EARLIEST),
                        start -> {
                            log.startsAt(start);
                            if (start >= log.end()) done.run();
                            else parts().clients.after(1_000, () -> awaitEmpty(log, done));
                        });
    }
}
