package io.capstan.kafka.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.junit.jupiter.api.Test;

/// What a comparison with one broker cannot show.
final class ThreeNodesTest {
    private static final int VERSION_OF_KAFKAJS = 6;

    private final SimulatedServer server = new SimulatedServer(3);
    private final Round round = new Round(server, 0);

    @Test
    void onlyKafkaJsGetsOneLeaderForAllPartitions() {
        round.createTopic("a", 6, List.of());
        round.createTopic("b", 6, List.of());
        server.cluster.runFor(Duration.ofSeconds(5));
        assertThat(leadersIn(metadata(VERSION_OF_KAFKAJS + 1))).hasSizeGreaterThan(1);
        assertThat(leadersIn(metadata(VERSION_OF_KAFKAJS))).hasSize(1);
    }

    @Test
    void aNodeThatIsCutOffSendsKafkaJsAway() {
        round.createTopic("a", 1, List.of("capstan.consistency=eventual"));
        round.createTopic("b", 1, List.of());
        server.cluster.runFor(Duration.ofSeconds(5));
        server.cluster.isolate(1);
        server.cluster.runFor(Duration.ofSeconds(20));
        MetadataResponseData answer = metadata(VERSION_OF_KAFKAJS);
        assertThat(leadersIn(answer)).hasSize(1).doesNotContain(answer.controllerId());
    }

    @Test
    void aTopicIsCreatedIfTheMajorityReturnsWithinTheTimeout() {
        round.createTopic("a", 1, List.of());
        server.cluster.isolate(1);
        var client = new Client(server, "admin", 0);
        var request = new CreateTopicsRequestData().setTimeoutMs(60_000);
        request.topics()
                .add(
                        new CreatableTopic()
                                .setName("b")
                                .setNumPartitions(1)
                                .setReplicationFactor((short) 3));
        var call = new Client.Call(request, 7);
        client.send(call);
        server.cluster.runFor(Duration.ofSeconds(25));
        server.cluster.world().network().heal();
        var answer = (CreateTopicsResponseData) client.receive(call).orElseThrow().message();
        assertThat(answer.topics().find("b").errorCode()).isZero();
    }

    private MetadataResponseData metadata(int version) {
        return (MetadataResponseData)
                round.call(new MetadataRequestData().setTopics(null), version).orElseThrow();
    }

    private static List<Integer> leadersIn(MetadataResponseData answer) {
        return answer.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(MetadataResponsePartition::leaderId)
                .distinct()
                .toList();
    }
}
