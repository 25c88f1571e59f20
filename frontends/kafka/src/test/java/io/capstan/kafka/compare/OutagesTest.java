package io.capstan.kafka.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.Requests;
import io.capstan.client.gateway.KafkaDescription;
import io.capstan.client.gateway.LoadingMark;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Mutation;
import io.capstan.kafka.program.Slot;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What a client of the first of three nodes is told while a part of the cluster cannot serve.
final class OutagesTest {
    private final SimulatedServer server = new SimulatedServer(3);
    private final Round round = new Round(server, 0);
    private final Client client = new Client(server, "client", 0);

    private ApiMessage ask(ApiMessage request, int version) {
        var call = new Client.Call(request, version);
        client.send(call);
        return client.receive(call).orElseThrow().message();
    }

    private InitProducerIdResponseData beginProducer() {
        var request =
                new InitProducerIdRequestData()
                        .setTransactionalId("till")
                        .setTransactionTimeoutMs(Round.NEVER_MILLIS);
        return (InitProducerIdResponseData) round.call(request, 4).orElseThrow();
    }

    private Errors produce(String topic, @Nullable InitProducerIdResponseData producer) {
        var record = new SimpleRecord(0, null, new byte[1]);
        var request = new ProduceRequestData().setAcks((short) -1);
        var data = new PartitionProduceData();
        if (producer == null) data.setRecords(MemoryRecords.withRecords(Compression.NONE, record));
        else {
            request.setTransactionalId("till");
            data.setRecords(
                    MemoryRecords.withTransactionalRecords(
                            Compression.NONE,
                            producer.producerId(),
                            producer.producerEpoch(),
                            0,
                            record));
        }
        request.topicData()
                .add(new TopicProduceData().setName(topic).setPartitionData(List.of(data)));
        var answer = (ProduceResponseData) ask(request, 12);
        return Errors.forCode(
                answer.responses().iterator().next().partitionResponses().getFirst().errorCode());
    }

    /// The first partition of each topic, from its start.
    private List<FetchResponseData.PartitionData> fetch(String... topics) {
        return fetchAt(0, topics);
    }

    private List<FetchResponseData.PartitionData> fetchAt(long offset, String... topics) {
        var request = new FetchRequestData().setMinBytes(1).setMaxWaitMs(500);
        var first = new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 20);
        for (String topic : topics)
            request.topics().add(new FetchTopic().setTopic(topic).setPartitions(List.of(first)));
        return ((FetchResponseData) ask(request, 12))
                .responses().stream().map(each -> each.partitions().getFirst()).toList();
    }

    /// -1 after an error.
    private long endOf(String topic) {
        var request = new ListOffsetsRequestData().setReplicaId(-1);
        var latest = new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(-1);
        request.topics()
                .add(
                        new ListOffsetsRequestData.ListOffsetsTopic()
                                .setName(topic)
                                .setPartitions(List.of(latest)));
        return ((ListOffsetsResponseData) ask(request, 5))
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .offset();
    }

    private long millisOf(Runnable calls) {
        var loop = server.cluster.gateways().node(1).loop();
        long startNanos = loop.monotonicNanos();
        calls.run();
        return Duration.ofNanos(loop.monotonicNanos() - startNanos).toMillis();
    }

    /// `logs` needs all three nodes, and `orders` a majority.
    private void createLogsAndOrders() {
        round.createTopic("logs", 1, List.of("min.insync.replicas=3"));
        round.createTopic("orders", 1, List.of());
        assertThat(List.of(produce("logs", null), produce("orders", null)))
                .containsOnly(Errors.NONE);
    }

    private void requireOnlyOrders() {
        var both = fetch("logs", "orders");
        assertThat(both.getFirst().errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(both.getLast().records().sizeInBytes()).isPositive();
    }

    private void cutOff(int place, int seconds) {
        server.cluster.runFor(Duration.ofSeconds(5));
        server.cluster.isolate(place);
        server.cluster.runFor(Duration.ofSeconds(seconds));
    }

    private void closeAsARestoreDoes(String table, Bytes prefix) {
        var node = server.cluster.gateways().node(1);
        var mark = new Mutation.Put(LoadingMark.keyIn(prefix), LoadingMark.VALUE);
        server.cluster.await(
                node.cluster()
                        .submit(
                                node.view().table(table).orElseThrow().id(),
                                Consistency.LINEARIZABLE,
                                Requests.operation(List.of(), List.of(mark))));
    }

    @Test
    void duringARestoreAMemberIsToldToLookForItsCoordinator() {
        beginProducer();
        closeAsARestoreDoes(KafkaDescription.COORDINATORS, Slot.coordinatorOf("g"));
        var beat = (HeartbeatResponseData) ask(new HeartbeatRequestData().setGroupId("g"), 1);
        var sync = (SyncGroupResponseData) ask(new SyncGroupRequestData().setGroupId("g"), 1);
        assertThat(List.of(beat.errorCode(), sync.errorCode()))
                .containsOnly(Errors.COORDINATOR_NOT_AVAILABLE.code());
    }

    @Test
    void aNodeThatIsCutOffSendsAReaderOfOffsetsAway() {
        beginProducer();
        cutOff(1, 20);
        var request = new OffsetFetchRequestData().setGroupId("g").setTopics(null);
        assertThat(((OffsetFetchResponseData) ask(request, 3)).errorCode())
                .isEqualTo(Errors.NOT_COORDINATOR.code());
    }

    @Test
    void aNodeThatIsCutOffSendsATransactionalProducerAway() {
        round.createTopic("a", 1, List.of());
        InitProducerIdResponseData producer = beginProducer();
        assertThat(produce("a", null)).isEqualTo(Errors.NONE);
        cutOff(1, 0);
        assertThat(produce("a", producer)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aClosedCoordinatorGivesAProducerAnErrorThatItRetries() {
        round.createTopic("a", 1, List.of());
        InitProducerIdResponseData producer = beginProducer();
        closeAsARestoreDoes(KafkaDescription.COORDINATORS, Slot.coordinatorOf("till"));
        assertThat(produce("a", producer)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    }

    @Test
    void aTopicWithTooFewReplicasInSyncHoldsUpNoOther() {
        createLogsAndOrders();
        cutOff(3, 20);
        Runnable calls =
                () -> {
                    assertThat(produce("logs", null)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
                    assertThat(produce("orders", null)).isEqualTo(Errors.NONE);
                    assertThat(fetch("logs", "orders"))
                            .allMatch(each -> each.records().sizeInBytes() > 0);
                    assertThat(endOf("logs")).isEqualTo(1);
                    assertThat(fetchAt(-1, "logs").getFirst().errorCode())
                            .isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
                };
        assertThat(millisOf(calls)).isLessThan(200);
    }

    @Test
    void aNodeThatIsCutOffGivesTheOffsetsOfAnEventualTopicOnly() {
        round.createTopic("logs", 1, List.of());
        round.createTopic("orders", 1, List.of("capstan.consistency=eventual"));
        produce("logs", null);
        produce("orders", null);
        cutOff(1, 20);
        assertThat(List.of(endOf("logs"), endOf("orders"))).containsExactly(-1L, 1L);
        assertThat(millisOf(() -> fetch("logs"))).isBetween(490L, 700L);
    }

    @Test
    void aFetchLeavesOutAPartitionThatDoesNotAnswer() {
        round.createTopic("logs", 1, List.of());
        round.createTopic("orders", 1, List.of("capstan.consistency=eventual"));
        produce("logs", null);
        produce("orders", null);
        cutOff(1, 0);
        assertThat(millisOf(this::requireOnlyOrders)).isLessThan(2_500);
    }
}
