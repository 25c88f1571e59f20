package io.capstan.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.gateway.KafkaDescription;
import io.capstan.kafka.log.LogQueries;
import io.capstan.kafka.log.LogRules;
import io.capstan.kafka.log.LogSteps;
import io.capstan.kafka.store.Topic;
import io.capstan.kafka.store.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

/// Topics whose tables and definitions have parted, by a recovery or by `capstan table`.
class TopicTablesTest {
    private final SimulatedNode node = new SimulatedNode();

    private long append(Topic topic) {
        return node.append(
                        topic,
                        MemoryRecords.withRecords(Compression.NONE, SlotInMemory.record(1)),
                        0)
                .offset();
    }

    private void createTable(String name, Map<String, String> options) {
        var all = new TreeMap<>(options);
        all.put("partitioning", "prefix");
        node.cluster.await(node.shared.node().cluster().ensureTable(name, all));
    }

    @Test
    void aTopicThatHasLostItsDefinitionComesBackWithItsRecords() {
        var topics = node.shared.topics();
        var configs = new TreeMap<>(Map.of("cleanup.policy", "compact"));
        node.cluster.await(topics.create(topics.draft("t", 5, -1, configs)));
        Topic before = node.cluster.await(topics.latest("t", 0));
        append(before);
        node.dropTable(KafkaDescription.TOPICS);

        Topic after = node.create("t", Map.of());
        assertThat(append(after)).isEqualTo(1);
        assertThat(after.incarnation()).isEqualTo(before.incarnation());
        assertThat(after.definition().partitions()).isEqualTo(5);
        assertThat(after.definition().number(TopicConfig.RETENTION_MS)).isEqualTo(-1);
    }

    @Test
    void aChangeReplacesOneThatOnlyThePartitionsRemember() {
        Topic topic = node.create("t", Map.of());
        node.run(topic, new LogSteps.Install(new LogRules(topic.incarnation(), 2, -1, 0, 0, 1), 0));
        node.cluster.await(node.shared.topics().revise(topic, its -> its.revised(1, List.of())));
        append(topic);
        node.pass(3);
        assertThat(node.run(topic, new LogQueries.Peek(topic.incarnation(), 0, false)).bytes())
                .isPositive();
    }

    @Test
    void droppingItsTableDeletesATopic() {
        append(node.create("t", Map.of()));
        node.dropTable("kafka:t");
        node.pass(3);
        assertThat(node.cluster.await(node.shared.topics().findActive("t"))).isEmpty();
        assertThat(append(node.create("t", Map.of()))).isZero();
    }

    @Test
    void aTableInMemoryBecomesNoTopic() {
        createTable("kafka:t", Map.of("durability", "memory", "max_bytes", "16MiB"));
        assertThatThrownBy(() -> node.create("t", Map.of()))
                .rootCause()
                .hasMessageContaining("exists already, with durability=memory");
        node.dropTable("kafka:t");
        assertThat(append(node.create("t", Map.of()))).isZero();
    }

    @Test
    void anExistingTableMustHaveTheOptionsThatItsTopicAsksFor() {
        createTable("kafka:t", Map.of("consistency", "eventual"));
        assertThatThrownBy(() -> node.create("t", Map.of("capstan.replication", "paxos")))
                .rootCause()
                .hasMessageContaining("capstan table drop kafka:t");
        assertThat(append(node.create("t", Map.of("capstan.consistency", "eventual")))).isZero();
    }
}
