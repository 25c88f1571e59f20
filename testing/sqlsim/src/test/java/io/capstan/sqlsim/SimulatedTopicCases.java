package io.capstan.sqlsim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.job.Undo;
import io.capstan.client.Promise;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.random.Randomness;
import io.capstan.kafka.KafkaGateway;
import io.capstan.kafka.log.LogQueries;
import io.capstan.kafka.log.StoredBatch;
import io.capstan.kafka.program.Step;
import io.capstan.kafka.store.KafkaNode;
import io.capstan.kafka.store.KafkaSettings;
import io.capstan.kafka.store.Topic;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.node.Protocols;
import io.capstan.sim.gateway.GatewayNodes;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.MemoryLocation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;

/// SQL sessions beside Kafka's gateway, whose topics a test reaches through the first node.
@SuppressWarnings("NullAway.Init") // startWorld
abstract class SimulatedTopicCases extends SimulatedSqlCases {
    /// A tombstone has the empty value.
    record Received(long offset, String key, String value) {}

    final List<Throwable> defects = new ArrayList<>();
    final MemoryLocation files = new MemoryLocation();
    final List<String> notices = new ArrayList<>();
    private final Progress progress = new Progress(0, notices::add);
    private GatewayNodes gateways;
    private SqlProcess operator;

    @Override
    void startWorld() {
        world.runShardProgramsWith(KafkaGateway.register(ShardPrograms.BUILT_IN));
        super.startWorld();
        gateways =
                new GatewayNodes(
                        world,
                        GatewayKind.KAFKA,
                        node -> new KafkaGateway(node, KafkaSettings.DEFAULT),
                        new Randomness(1),
                        defects::add);
        operator = connectAgain(1, 1_000).process();
        pass(1);
    }

    @AfterEach
    void requireNoDefect() {
        assertThat(defects).isEmpty();
    }

    GatewayNodes gateways() {
        return gateways;
    }

    /// With an empty cache of topics.
    KafkaNode kafkaAt(int place) {
        return KafkaNode.of(gateways.node(place), KafkaSettings.DEFAULT);
    }

    <T> T await(Function<KafkaNode, Promise<T>> work) {
        KafkaNode kafka = kafkaAt(1);
        List<T> values = new ArrayList<>();
        List<RuntimeException> failures = new ArrayList<>();
        kafka.node()
                .loop()
                .execute(() ->
                        Promise.from(() -> work.apply(kafka)).whenDone(values::add, failures::add));
        world.runUntil(() -> values.size() + failures.size() > 0, 60 * SECOND_NANOS);
        if (!failures.isEmpty()) throw failures.getFirst();
        return values.getFirst();
    }

    Topic createTopic(String name, int partitions, Map<String, String> configs) {
        await(kafka ->
                kafka.topics()
                        .create(
                                kafka.topics()
                                        .draft(name, partitions, -1, new TreeMap<>(configs))));
        return topic(name);
    }

    Topic topic(String name) {
        return await(kafka -> kafka.topics().latest(name, 0));
    }

    void revise(String name, int partitions) {
        Topic topic = topic(name);
        await(kafka -> kafka.topics().revise(topic, now -> now.revised(partitions, List.of())));
    }

    <R> R runStep(Topic topic, int partition, Step<R> step) {
        return await(kafka -> kafka.steps().run(topic.place(partition, Optional.empty()), step));
    }

    List<SavedTable> backUp() {
        var kafka = new TableSelection(List.of("kafka:*"));
        return on(
                operator,
                () ->
                        new BackupJob(operator.client(), files, progress)
                                .run(kafka, Optional.empty(), Optional.empty())
                                .tables());
    }

    RestoreJob prepare(List<SavedTable> backup, boolean replace) {
        var options =
                new RestoreOptions(
                        Map.of(),
                        Optional.empty(),
                        Optional.empty(),
                        replace,
                        false,
                        Protocols.REGISTRY);
        return on(
                operator,
                () -> RestoreJob.prepare(operator.client(), files, backup, options, progress));
    }

    List<Undo> finish(RestoreJob job) {
        List<Undo> undos = new ArrayList<>();
        on(operator, () -> job.run(Optional.of(() -> files), undos::add));
        return undos;
    }

    List<Undo> restore(List<SavedTable> backup) {
        return finish(prepare(backup, true));
    }

    /// All that `read_uncommitted` gets, as Kafka's client decodes it.
    List<Received> read(String name, int partition) {
        Topic topic = topic(name);
        List<Received> all = new ArrayList<>();
        for (long offset = 0; ; ) {
            List<StoredBatch> batches =
                    runStep(
                                    topic,
                                    partition,
                                    new LogQueries.Read(
                                            topic.incarnation(), offset, false, 1 << 20))
                            .batches();
            if (batches.isEmpty()) return all;
            for (StoredBatch each : batches) {
                ByteBuffer sent = ByteBuffer.allocate(each.batch().bytes().length());
                each.batch().writeAt(each.baseOffset(), sent);
                for (var batch : MemoryRecords.readableRecords(sent.flip()).batches()) {
                    batch.ensureValid();
                    if (batch.isControlBatch()) continue;
                    batch.forEach(record ->
                            all.add(
                                    new Received(
                                            record.offset(),
                                            UTF_8.decode(record.key()).toString(),
                                            record.hasValue()
                                                    ? UTF_8.decode(record.value()).toString()
                                                    : "")));
                }
            }
            offset = batches.getLast().lastOffset() + 1;
        }
    }
}
