package io.capstan.server.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.net.job.JobRun;
import io.capstan.core.Bytes;
import io.capstan.sqlstore.sink.SinkDefinition;
import io.capstan.sqlstore.sink.SinkMessage;
import io.capstan.sqlstore.sink.SinkProgress;
import io.capstan.sqlstore.sink.SinkTarget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// With the client's mock producer. `scripts/live/sink-kafka.sh` uses a real broker.
class KafkaTargetTest {
    private static final String BROKER = "127.0.0.1:9";
    private static final List<SinkMessage> BATCH =
            List.of(
                    new SinkMessage("s.t", SinkMessage.Kind.ROW, "1", "{}"),
                    new SinkMessage("s.t", SinkMessage.Kind.ROW, "2", "{}"));

    private final Map<String, Object> settings = new TreeMap<>();
    private final Map<String, Uuid> topicIds = new TreeMap<>();
    private SinkProgress progress = new SinkProgress("", "", 0, List.of());
    private boolean isThrottled;

    private final MockProducer<String, @Nullable String> producer =
            new MockProducer<>(false, null, new StringSerializer(), new StringSerializer()) {
                @Override
                public List<PartitionInfo> partitionsFor(String topic) {
                    return List.of(new PartitionInfo(topic, 0, null, null, null));
                }

                @Override
                public synchronized void flush() {
                    if (isThrottled) errorNext(new TimeoutException("too late"));
                    else super.flush();
                }
            };

    private SinkTarget open(boolean avoidsTransactions) {
        var to = new SinkConnection("kafka://" + BROKER, "", "", "", "", "", "");
        var sink =
                new SinkDefinition(
                        to.toString(),
                        "",
                        new TreeMap<>(Map.of("t", 0L)),
                        "s",
                        true,
                        Duration.ZERO,
                        Duration.ofHours(1),
                        false,
                        avoidsTransactions);
        SinkTarget target =
                new KafkaTarget(
                        to,
                        Optional.empty(),
                        SinkTargetsTest.allowing(BROKER),
                        "c",
                        "feed",
                        SinkDefinition.CODEC.decode(SinkDefinition.CODEC.encode(sink)),
                        progress,
                        (given, _) -> {
                            settings.clear();
                            settings.putAll(given);
                            return new KafkaTarget.Connection(producer, () -> topicIds);
                        });
        target.open();
        return target;
    }

    @Test
    void aTopicWithAnotherIdAsksForAResyncAlsoInTheNextRun() {
        topicIds.put("s.t", new Uuid(1, 1));
        SinkTarget first = open(true);
        first.verify("s.t");
        topicIds.put("s.t", new Uuid(2, 2));
        assertThatThrownBy(() -> first.verify("s.t"))
                .hasMessageEndingWith("capstan sink resync feed --table 't'");

        var saved =
                new SinkProgress(
                        "", "", 0, List.of(), first.partitions(), Bytes.EMPTY, first.topicIds());
        progress = SinkProgress.CODEC.decode(SinkProgress.CODEC.encode(saved));
        assertThat(progress).isEqualTo(saved);
        assertThatThrownBy(() -> open(true).verify("s.t")).hasMessageContaining("created again");
    }

    @Test
    void aCommitThatTimesOutAsksForASmallerBatch() {
        producer.commitTransactionException = new TimeoutException("too late");
        assertThatThrownBy(() -> open(false).send(1, BATCH)).isInstanceOf(SinkTarget.TooMuch.class);
    }

    @Test
    void aBrokerWithoutTransactionsGetsTheAdviceToDoWithout() {
        producer.initTransactionException = new UnsupportedVersionException("no INIT_PRODUCER_ID");
        assertThatThrownBy(() -> open(false)).hasMessageContaining("--no-transactions");
        SinkTarget target = open(true);
        target.send(1, BATCH);
        assertThat(producer.history()).hasSize(2);
        assertThat(settings)
                .doesNotContainKey("transactional.id")
                .containsEntry("enable.idempotence", false)
                .containsEntry("retries", 0);
        assertThat(target.unfencedTime()).as("a successor waits").isPresent();
    }

    @Test
    void withoutTransactionsAFailedRecordFailsTheBatchAndStopsLaterOnes() {
        isThrottled = true;
        assertThatThrownBy(() -> open(true).send(1, BATCH)).isInstanceOf(SinkTarget.TooMuch.class);
        assertThat(producer.closed()).isTrue();
    }

    @Test
    void withoutTransactionsADisplacedRunnerSendsNoFurtherRecord() {
        SinkTarget target = open(true);
        target.proveWith(() -> {
            if (!producer.history().isEmpty()) throw new JobRun.Stopped();
        });
        assertThatThrownBy(() -> target.send(1, BATCH)).isInstanceOf(JobRun.Stopped.class);
        assertThat(producer.history()).hasSize(1);
    }
}
