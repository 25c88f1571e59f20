package io.capstan.sqlsim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.CapstanException;
import io.capstan.client.net.job.JobCall;
import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.StandingWork;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.kafka.sink.StagingWriter;
import io.capstan.kafka.store.Topic;
import io.capstan.kafka.store.TopicDefinition;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.serving.job.StoredJobs;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.sink.SimulatedJobs;
import io.capstan.sqlsim.sink.SimulatedTarget;
import io.capstan.sqlstore.sink.SinkDefinition;
import io.capstan.sqlstore.sink.SinkMessage;
import io.capstan.sqlstore.sink.SinkTarget;
import io.capstan.sqlstore.sink.SinkWork;
import io.capstan.sqlstore.sink.TopicTarget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A sink from the SQL table `t` to the cluster's own topic. It runs on the second or third node.
///
/// The law: the messages of a key are in one partition, and each has the row before it as its
/// `before`. No value is written twice, so that excludes a change that is repeated, late or
/// missing. In the end they give the table's rows.
@SuppressWarnings("NullAway.Init") // every test begins with deliver
class TopicSinkTest extends SimulatedTopicCases {
    private static final String TOPIC = "s.public.t";
    private static final String TABLE = "create table t (id int primary key, v int, pad text)";

    private record Runner(SqlProcess process, SimulatedJobs jobs) {}

    private final SortedMap<Integer, Runner> runners = new TreeMap<>();
    private Randomness random = new Randomness(1);
    private SqlConnection sql;
    private int starts;
    private double stallChance;
    private boolean isWriting;

    private void deliver(String... setup) {
        sql = connect(1);
        run(sql, TABLE);
        run(sql, setup);
        startRunner(2);
        startRunner(3);
        call(JobCall.Action.CREATE, 0);
    }

    private void startRunner(int place) {
        SqlProcess process = connectAgain(place, ++starts).process();
        SimulatedJobs.Kind sinks = (node, jobs) -> workAt(place, node, jobs);
        runners.put(
                place,
                new Runner(
                        process,
                        new SimulatedJobs(
                                world.node(place), process, List.of(sinks), defects::add)));
    }

    private StandingWork workAt(int place, JobNode node, SimulatedJobs jobs) {
        SinkTarget.Factory none =
                (_, _) -> {
                    throw new IllegalStateException("the sink names another target");
                };
        SinkTarget.Factory targets =
                TopicTarget.or(none, node, new StagingWriter.Writers(kafkaAt(place)));
        var rights = new SimulatedTarget(true, random, _ -> {}, _ -> {});
        return new SinkWork(
                node,
                NodeMemory.UNLIMITED,
                (job, secret) -> new Displaced(targets.of(job, secret), node, jobs),
                rights);
    }

    /// Between any two steps its runner may be taken for dead, and go on seconds later.
    private final class Displaced implements SinkTarget {
        private final SinkTarget real;
        private final JobNode node;
        private final SimulatedJobs jobs;

        Displaced(SinkTarget real, JobNode node, SimulatedJobs jobs) {
            this.real = real;
            this.node = node;
            this.jobs = jobs;
        }

        private void perhapsStall() {
            if (!random.chance(stallChance)) return;
            jobs.displaceRunners();
            node.client().runtime().sleep(Duration.ofMillis(random.below(4_000)));
        }

        @Override
        public void open() {
            perhapsStall();
            real.open();
        }

        @Override
        public Optional<Duration> unfencedTime() {
            return real.unfencedTime();
        }

        @Override
        public void send(long batchNumber, List<SinkMessage> messages) {
            perhapsStall();
            real.send(batchNumber, messages);
        }

        @Override
        public boolean publishesAtCheckpoints() {
            return real.publishesAtCheckpoints();
        }

        @Override
        public Bytes state() {
            perhapsStall();
            return real.state();
        }

        @Override
        public void publish() {
            perhapsStall();
            // As if its process had died after the checkpoint.
            if (random.chance(stallChance))
                throw CapstanException.refused(ErrorCode.NOT_READY, "the runner is gone");
            real.publish();
        }

        @Override
        public void verify(String topic) {
            real.verify(topic);
        }

        @Override
        public void close() {
            if (!random.chance(10 * stallChance)) real.close();
        }
    }

    private void call(JobCall.Action action, long generation) {
        var sink =
                new SinkDefinition(
                        SinkDefinition.OWN_TOPICS,
                        "capstan",
                        new TreeMap<>(Map.of("t", generation)),
                        "s",
                        true,
                        Duration.ofSeconds(2),
                        Duration.ofHours(1),
                        false);
        Runner runner = Objects.requireNonNull(runners.get(2));
        on(
                runner.process,
                () -> {
                    runner.jobs.call(action, "sink", "s", SinkDefinition.CODEC.encode(sink));
                    return true;
                });
    }

    private StandingJob job() {
        return on(sql.process(), () -> new StoredJobs(sql.process().client()).all().getFirst());
    }

    /// Checks the law. The keys were spread over so many partitions.
    private void requireExactlyOnce(int partitionsWithKeys) {
        SortedMap<String, Json> rows = new TreeMap<>();
        for (int partition = 0; partition < topic(TOPIC).definition().partitions(); partition++) {
            SortedMap<String, Json> its = replay(read(TOPIC, partition));
            for (String key : its.keySet())
                assertThat(
                                Utils.toPositive(Utils.murmur2(key.getBytes(UTF_8)))
                                        % partitionsWithKeys)
                        .isEqualTo(partition);
            rows.putAll(its);
        }
        assertThat(
                        rows.values().stream()
                                .map(row -> 1_000_000 * number(row, "id") + number(row, "v")))
                .containsExactlyInAnyOrderElementsOf(
                        run(sql, "select 1000000::bigint * id + v from t"));
    }

    private static SortedMap<String, Json> replay(List<Received> messages) {
        SortedMap<String, Json> rows = new TreeMap<>();
        Json none = JsonText.parse("null");
        long resolved = 0;
        String deleted = "";
        for (Received message : messages) {
            assertThat(message.value().isEmpty() ? message.key() : "")
                    .as("the tombstone at %s", message)
                    .isEqualTo(deleted);
            deleted = "";
            if (message.value().isEmpty()) continue;
            Json value = JsonText.parse(message.value());
            if (message.key().equals("\"resolved\""))
                resolved = Math.max(resolved, number(value, "resolved"));
            else if (message.key().equals("\"truncate\"")) rows.clear();
            else {
                assertThat(number(member(value, "source"), "time"))
                        .as("the time of %s", message)
                        .isGreaterThan(resolved);
                assertThat(member(value, "before"))
                        .as("the row before %s", message)
                        .isEqualTo(rows.getOrDefault(message.key(), none));
                if (member(value, "after") instanceof Json.Obj row) rows.put(message.key(), row);
                else {
                    rows.remove(message.key());
                    deleted = message.key();
                }
            }
        }
        return rows;
    }

    private static Json member(Json object, String name) {
        return Objects.requireNonNull(((Json.Obj) object).get(name));
    }

    private static long number(Json object, String name) {
        return Long.parseLong(JsonText.print(member(object, name)).utf8().replace("\"", ""));
    }

    private List<String> changedKeys() {
        return read(TOPIC, 0).stream()
                .map(Received::key)
                .filter(key -> !key.equals("\"resolved\""))
                .toList();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("capstan.seeds", 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachChangeArrivesOnceAndInOrderThroughFaults(long seed) {
        random = new Randomness(seed);
        createTopic(TOPIC, 3, Map.of("max.message.bytes", "4000"));
        stallChance = 0.04;
        deliver("insert into t select i, 0, repeat('x', 500) from generate_series(1, 1500) i");
        isWriting = true;
        boolean[] hasEnded = {false};
        sql.process().startThread(0, this::write, () -> hasEnded[0] = true);
        for (int round = 0; round < 12; round++) injectFault();
        stallChance = 0;
        pass(10);
        revise(TOPIC, 5);
        pass(5);
        isWriting = false;
        world.runUntil(() -> hasEnded[0], 60 * SECOND_NANOS);
        pass(30);
        assertThat(job().run()).isGreaterThan(2);
        requireExactlyOnce(3);
        assertThat(read(TOPIC, 4)).extracting(Received::key).containsOnly("\"resolved\"");
    }

    private void write() {
        for (int value = 1; isWriting; value++) {
            int id = random.below(30);
            try {
                sql.execute(
                        switch (random.below(3)) {
                            case 0 -> "delete from t where id = " + id;
                            case 1 ->
                                    "insert into t values ("
                                            + id
                                            + ", "
                                            + value
                                            + ") on conflict do nothing";
                            default ->
                                    "update t set v = "
                                            + value
                                            + " where id between "
                                            + id
                                            + " and "
                                            + (id + 3);
                        });
            } catch (SqlException _) {
                // The law holds whether or not it has committed.
            }
            sql.process().sleep(100);
        }
    }

    private void injectFault() {
        int place = 2 + random.below(2);
        SqlProcess process = Objects.requireNonNull(runners.get(place)).process;
        world.runFor(random.below(3 * SECOND_NANOS));
        switch (random.below(3)) {
            case 0 -> {
                process.kill(true);
                world.runUntil(() -> !world.node(place).isUp(), SECOND_NANOS);
                world.runUntil(() -> gateways().serving().contains(place), 60 * SECOND_NANOS);
                pass(3);
                startRunner(place);
            }
            case 1 -> process.pause(random.below(8 * SECOND_NANOS));
            default -> {
                for (int other = 1; other <= 3; other++) {
                    if (other == place) continue;
                    world.network().cut(place, other, FaultKind.PARTITION);
                    world.network().cut(other, place, FaultKind.PARTITION);
                }
                pass(1 + random.below(15));
                world.network().heal();
                pass(3);
            }
        }
    }

    @Test
    void itCreatesItsTopicAndFollowsATruncation() {
        deliver("insert into t values (1, 0)");
        run(
                sql,
                "delete from t",
                "insert into t values (2, 0)",
                "truncate t",
                "insert into t values (3, 0)");
        pass(8);
        assertThat(changedKeys())
                .containsExactly(
                        "{\"id\":1}",
                        "{\"id\":1}",
                        "{\"id\":1}",
                        "{\"id\":2}",
                        "\"truncate\"",
                        "{\"id\":3}");
        requireExactlyOnce(1);
    }

    @Test
    void aDeletedTopicBlocksItUntilAResync() {
        deliver("insert into t values (1, 0)");
        pass(3);
        Topic first = topic(TOPIC);
        await(kafka -> kafka.topics().remove(first.definition()).map(_ -> true));
        createTopic(TOPIC, 2, Map.of());
        pass(15);
        assertThat(job().problem()).contains("topic s.public.t was deleted");
        call(JobCall.Action.ALTER, 1);
        pass(8);
        assertThat(job().problem()).isEmpty();
        requireExactlyOnce(2);
    }

    @Test
    void aRestoredTopicGetsNothingAfterItsGapUntilAResync() {
        deliver("insert into t values (1, 0)");
        pass(3);
        var backup = backUp();
        run(sql, "update t set v = 1");
        pass(3);
        restore(backup);
        run(sql, "update t set v = 2");
        pass(20);
        assertThat(job().problem()).contains("was restored");
        assertThat(changedKeys()).hasSize(1);
        call(JobCall.Action.ALTER, 1);
        pass(8);
        requireExactlyOnce(1);
    }

    @Test
    void aChangeThatIsTooLargeWaitsForTheTopicsLimit() {
        createTopic(TOPIC, 1, Map.of("max.message.bytes", "1000"));
        deliver("insert into t values (1, 0, repeat('x', 2000))");
        pass(5);
        assertThat(job().problem()).contains("max.message.bytes");
        Topic topic = topic(TOPIC);
        var limit = new TopicDefinition.Config("max.message.bytes", "3000000");
        await(kafka -> kafka.topics().revise(topic, now -> now.revised(1, List.of(limit))));
        run(sql, "update t set v = 1, pad = repeat('y', 1500000)");
        pass(30);
        requireExactlyOnce(1);
    }
}
