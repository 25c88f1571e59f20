package io.capstan.kafka.sink;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.kafka.log.Batch;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Step;
import io.capstan.kafka.sink.SinkSteps.Published;
import io.capstan.kafka.sink.SinkSteps.Serial;
import io.capstan.kafka.store.Failures;
import io.capstan.kafka.store.KafkaNode;
import io.capstan.kafka.store.Topic;
import io.capstan.kafka.store.TopicDefinition;
import io.capstan.kafka.store.Topics;
import io.capstan.serving.TopicWriter;
import io.capstan.serving.cluster.GatewayLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Utils;

/// Stages the batches of one run of a sink in their partitions, and publishes them; see
/// [SinkSteps].
///
/// Invariants
/// 1. Its state names a batch of this run only after all partitions have published what the former
///    state has committed.
/// 2. Its state never covers a batch that was staged after its topic had lost its history.
public final class StagingWriter implements TopicWriter {
    public record Writers(KafkaNode shared) implements TopicWriter.Factory {
        @Override
        public GatewayLoop loop() {
            return shared.node().loop();
        }

        @Override
        public TopicWriter writerOf(Run run) {
            return new StagingWriter(shared, run);
        }
    }

    /// A topic as it was when it began to get this generation of its table. Keys go to its first
    /// `partitions`, so that added ones move no key away from its earlier messages.
    record Binding(String topic, long generation, long incarnation, long epoch, int partitions) {}

    /// The stored form of [#state].
    public record State(Serial committed, List<Binding> bindings) {}

    private record Partition(String topic, int number) {}

    private final KafkaNode shared;
    private final Topics topics;
    private final Run run;
    private final SortedMap<String, Binding> bindings = new TreeMap<>();
    private final SortedMap<String, Topic> known = new TreeMap<>();
    private final Set<Partition> unpublished = new LinkedHashSet<>();
    private Serial committed = Serial.NONE;
    private long stagedNumber;
    private boolean isOpen;

    /// A checkpoint may or may not have the latest state.
    private boolean isInDoubt;

    private StagingWriter(KafkaNode shared, Run run) {
        this.shared = shared;
        this.run = run;
        topics = shared.topics();
        if (run.state().isEmpty()) return;
        State saved = Slot.decode(run.state(), State.class);
        committed = saved.committed;
        saved.bindings.forEach(each -> bindings.put(each.topic, each));
    }

    /// A topic that has left the sink still gets what was committed for it.
    @Override
    public Promise<?> open() {
        SortedSet<String> names = new TreeSet<>(bindings.keySet());
        names.addAll(run.topics().keySet());
        bindings.values()
                .removeIf(each -> !Objects.equals(run.topics().get(each.topic), each.generation));
        return translated(Promise.forEach(names, this::open).map(_ -> isOpen = true));
    }

    private Promise<?> open(String name) {
        boolean isWanted = run.topics().containsKey(name);
        return find(name)
                .then(found -> {
                    if (found.isEmpty() && !isWanted) return Promise.of(true);
                    return found.map(Promise::of)
                            .orElseGet(() -> create(name))
                            .then(_ -> topics.latest(name, 0))
                            .then(topic ->
                                    Promise.all(
                                                    partitionsOf(topic),
                                                    each -> publish(topic, each, run.number()))
                                            .map(results -> {
                                                if (isWanted) bind(topic, results);
                                                return true;
                                            }));
                });
    }

    private Promise<Optional<TopicDefinition>> find(String name) {
        return topics.findActive(name)
                .map(found -> {
                    requireSame(name, found);
                    return found;
                });
    }

    private void requireSame(String name, Optional<TopicDefinition> found) {
        Binding bound = bindings.get(name);
        if (bound != null
                && found.filter(topic -> topic.incarnation() == bound.incarnation).isEmpty())
            throw lost(name, "was deleted");
    }

    private Promise<TopicDefinition> create(String name) {
        run.requireCreatable().accept(name);
        return topics.create(
                topics.draft(name, shared.settings().defaultPartitions(), -1, new TreeMap<>()));
    }

    private void bind(Topic topic, List<Published> results) {
        String name = topic.definition().name();
        long epoch = results.stream().mapToLong(Published::epoch).max().orElseThrow();
        if (bindings.containsKey(name) && results.stream().anyMatch(Published::isAhead))
            throw lostWithOthers(
                    name,
                    "has changes from after the sink's checkpoint, which a recovery has taken back");
        long generation = Objects.requireNonNull(run.topics().get(name));
        bindings.putIfAbsent(
                name, new Binding(name, generation, topic.incarnation(), epoch, results.size()));
        requireSame(name, Optional.of(topic.definition()));
        requireHistory(name, epoch);
        known.put(name, topic);
    }

    private void requireHistory(String name, long epoch) {
        if (epoch > bindingOf(name).epoch)
            throw lostWithOthers(name, "was restored or recovered, and may lack changes");
    }

    /// The sink meets its topics one by one, but a recovery concerns them all.
    private Blocked lostWithOthers(String name, String how) {
        Blocked alone = lost(name, how);
        if (run.topics().size() == 1) return alone;
        return new Blocked(
                alone.getMessage()
                        + "; after capstan recover, send all tables anew instead: "
                        + run.resyncCommand().apply(run.topics().keySet()));
    }

    private Blocked lost(String name, String how) {
        return new Blocked(
                "topic "
                        + name
                        + " "
                        + how
                        + "; send its table anew with: "
                        + run.resyncCommand().apply(List.of(name)));
    }

    @Override
    public Promise<?> stage(List<Message> messages) {
        Map<Partition, List<Message>> divided = new LinkedHashMap<>();
        for (Message message : messages)
            for (int number :
                    message.isForAllPartitions()
                            ? partitionsOf(topicOf(message.topic()))
                            : List.of(partitionOf(message)))
                divided.computeIfAbsent(
                                new Partition(message.topic(), number), _ -> new ArrayList<>())
                        .add(message);
        unpublished.addAll(divided.keySet());
        return translated(
                Promise.all(divided.entrySet(), each -> stage(each.getKey(), each.getValue())));
    }

    /// As the partitioner of Kafka's clients does.
    private int partitionOf(Message message) {
        return Utils.toPositive(Utils.murmur2(message.key().toArray()))
                % bindingOf(message.topic()).partitions;
    }

    private Promise<Promise.Nothing> stage(Partition partition, List<Message> messages) {
        Topic topic = topicOf(partition.topic);
        List<Batch> batches =
                MessageBatches.of(messages, topic.definition(), shared.node().loop().wallMillis());
        return Promise.forEach(
                batches,
                batch -> {
                    var step =
                            new SinkSteps.Stage(
                                    topic.incarnation(),
                                    run.sink(),
                                    new Serial(run.number(), ++stagedNumber),
                                    batch);
                    return checkEpoch(partition.topic, runStep(topic, partition.number, step));
                });
    }

    @Override
    public Bytes state() {
        if (!isOpen) return run.state();
        isInDoubt = true;
        return Slot.encode(
                new State(new Serial(run.number(), stagedNumber), List.copyOf(bindings.values())));
    }

    @Override
    public Promise<?> publish() {
        if (!isOpen) return Promise.done();
        isInDoubt = false;
        committed = new Serial(run.number(), stagedNumber);
        List<Partition> due = List.copyOf(unpublished);
        unpublished.clear();
        return translated(
                Promise.all(
                        due,
                        each ->
                                checkEpoch(
                                        each.topic,
                                        publish(topicOf(each.topic), each.number, run.number())
                                                .map(Published::epoch))));
    }

    private Promise<Published> publish(Topic topic, int partition, long asRun) {
        var step = new SinkSteps.Publish(topic.incarnation(), run.sink(), asRun, committed);
        return Promise.repeat(() ->
                runStep(topic, partition, step)
                        .map(result -> Optional.of(result).filter(Published::isComplete)));
    }

    @Override
    public Promise<?> verify(String name) {
        return translated(
                find(name)
                        .then(found -> {
                            var topic = new Topic(found.orElseThrow(), topicOf(name).table());
                            // Until then, added partitions may be missing.
                            if (topic.definition().installedRevision()
                                    == topic.definition().revision()) known.put(name, topic);
                            var step = new SinkSteps.ReadEpoch(topic.incarnation());
                            return Promise.all(
                                    partitionsOf(topicOf(name)),
                                    each -> checkEpoch(name, runStep(topic, each, step)));
                        }));
    }

    /// It does what the next run would do first, since a dropped sink has none.
    @Override
    public void close() {
        if (!isOpen || isInDoubt) return;
        isOpen = false;
        Failures.detach(
                Promise.all(
                        unpublished,
                        each -> publish(topicOf(each.topic), each.number, run.number() + 1)),
                shared.node().loop());
    }

    private <R> Promise<R> runStep(Topic topic, int partition, Step<R> step) {
        return topics.run(topic, topic.place(partition, Optional.empty()), step);
    }

    private Promise<Boolean> checkEpoch(String name, Promise<Long> answer) {
        return answer.map(epoch -> {
            requireHistory(name, epoch);
            return true;
        });
    }

    /// Only the definition can tell that a topic is gone, and the next run reads that.
    private static <T> Promise<T> translated(Promise<T> work) {
        return work.recover(
                Rejection.class,
                why -> {
                    if (why.code() == Code.INVALID_TOPIC_EXCEPTION)
                        throw new Blocked(why.getMessage() + "; choose a shorter --topic-prefix");
                    String problem =
                            why.code() == Code.PRODUCER_FENCED
                                    ? "a later run has taken over"
                                    : "a topic is being changed, deleted or restored";
                    throw new RequestFailure(new Refusal(ErrorCode.NOT_READY, problem));
                });
    }

    private static List<Integer> partitionsOf(Topic topic) {
        return IntStream.range(0, topic.definition().partitions()).boxed().toList();
    }

    private Topic topicOf(String name) {
        return Objects.requireNonNull(known.get(name));
    }

    private Binding bindingOf(String name) {
        return Objects.requireNonNull(bindings.get(name));
    }
}
