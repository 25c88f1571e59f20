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
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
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
}
