package io.capstan.sim.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.ClientOptions;
import io.capstan.client.Promise;
import io.capstan.client.Requests;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.serving.Gateway;
import io.capstan.serving.cluster.Cluster;
import io.capstan.sim.cache.ObjectProgram.Step;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.gateway.GatewayCluster;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.SimNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Shard programs on a memory table whose gateway evicts whole objects.
@Tag("slow")
final class MemoryProgramsTest {
    private static final long MILLI = 1_000_000;
    private static final int MAX_BYTES = 128 << 10;

    private final GatewayCluster cluster =
            new GatewayCluster(
                    3,
                    GatewayKind.REDIS,
                    _ -> (Gateway.OverHttp) _ -> {},
                    world -> world.runShardProgramsWith(ObjectProgram.ALL));
    private TableId table = TableId.SYSTEM;

    private void create(String eviction) {
        var options =
                Map.of(
                        "partitioning",
                        "prefix",
                        "durability",
                        "memory",
                        "max_bytes",
                        "128KiB",
                        "eviction",
                        eviction);
        table = cluster.await(requests().ensureTable("redis.1", options)).id();
        cluster.runFor(Duration.ofSeconds(3));
    }

    private Cluster requests() {
        cluster.runUntil(() -> !cluster.gateways().serving().isEmpty());
        return cluster.gateways().node(cluster.gateways().serving().getFirst()).cluster();
    }

    private Promise<Bytes> submit(Operation operation) {
        return requests()
                .submit(table, Consistency.LINEARIZABLE, operation)
                .map(done -> ((Result.ProgramOutput) done.result()).output());
    }

    private Promise<Bytes> send(Step step, long object) {
        return submit(new Command.Program(Requests.UNNUMBERED, ObjectProgram.call(step, object)));
    }

    private Bytes run(Step step, long object) {
        return cluster.await(send(step, object));
    }

    /// 0 for an object that is absent.
    private long query(Step step, long object) {
        Bytes output = cluster.await(submit(new Query.Program(ObjectProgram.call(step, object))));
        return output.isEmpty() ? 0 : output.longAt(0);
    }

    private void restart(int place) {
        cluster.world().node(place).crash(FaultKind.CRASH, 0, 200 * MILLI);
    }

    private void restartInTurn() {
        for (int place = 1; place <= 3; place++) {
            restart(place);
            cluster.runFor(Duration.ofSeconds(5));
        }
    }

    private long chosenVictims() {
        return cluster.world().nodes().stream()
                .mapToLong(node -> node.memoryUsage().evictedRows())
                .sum();
    }

    @Test
    void objectsAndDeadlinesOutliveARollingRestart() {
        create("lru");
        run(Step.WRITE, 1);
        run(Step.WRITE, 2);
        run(Step.DELETE_LATER, 2);
        assertThat(query(Step.CHECK, 0)).isEqualTo(2);
        restartInTurn();
        assertThat(List.of(query(Step.READ, 1), query(Step.CHECK, 0))).containsExactly(1L, 1L);
    }

    @Test
    void aWaitingQueryHearsOfAWrite() {
        create("lru");
        List<Bytes> heard = new ArrayList<>();
        submit(new Query.Program(ObjectProgram.call(Step.READ, 1), 5_000)).whenDone(heard::add);
        cluster.runFor(Duration.ofSeconds(2));
        assertThat(heard).isEmpty();
        run(Step.WRITE, 1);
        cluster.runFor(Duration.ofMillis(50));
        assertThat(heard).containsExactly(Bytes.ofLong(1));
    }

    @Test
    void evictionTakesWholeObjectsAndSparesThoseThatQueriesRead() {
        create("lru");
        for (int object = 0; object < 300; object++) {
            run(Step.WRITE, object);
            assertThat(query(Step.READ, 0)).isOne();
        }
        assertThat(query(Step.READ, 1)).isZero();
        assertThat(query(Step.CHECK, 0)).isBetween(25L, 45L);
    }

    @Test
    void objectsStayWholeAndWithinTheLimitUnderCrashes() {
        create("lru");
        Randomness random = new Randomness(1);
        for (int round = 0; round < 30; round++) {
            for (int i = 0; i < 40; i++) {
                var _ =
                        send(
                                random.chance(0.1) ? Step.DELETE_LATER : Step.WRITE,
                                random.below(100));
            }
            cluster.runFor(Duration.ofMillis(random.below(30)));
            for (int place = 1; place <= 3; place++) if (random.chance(0.25)) restart(place);
            cluster.runFor(Duration.ofSeconds(15));
            assertThat(query(Step.CHECK, 0)).isLessThan(46);
            for (SimNode node : cluster.world().nodes())
                assertThat(node.memoryUsage().rows()).isLessThanOrEqualTo(MAX_BYTES / 4 * 3);
        }
    }

    @Test
    void afterALossDeadlinesRunAgainAndAnEarlierCommandIsNotRepeated() {
        create("lru");
        run(Step.WRITE, 1);
        var client =
                new SimClient(
                        cluster.world(),
                        4,
                        1,
                        cluster.world().contacts(),
                        new Randomness(1),
                        ClientOptions.DEFAULT);
        var write = new Command.Program(Requests.UNNUMBERED, ObjectProgram.call(Step.WRITE, 2));
        Consumer<Consumer<NodeOutcome>> request =
                then ->
                        client.submit(
                                table,
                                ShardId.NONE,
                                Consistency.LINEARIZABLE,
                                write,
                                Duration.ofSeconds(30),
                                then);
        assertThat(cluster.await(request)).isInstanceOf(Outcome.Done.class);
        List<NodeOutcome> outcomes = new ArrayList<>();
        request.accept(outcomes::add);
        // The second write leaves an old version, once the leader has applied it.

        cluster.runUntil(() ->
                cluster.world().nodes().stream()
                        .anyMatch(node -> node.memoryUsage().oldVersions() > 0));
        for (int place = 1; place <= 3; place++) restart(place);

        cluster.runFor(Duration.ofSeconds(30));
        assertThat(outcomes).singleElement().asString().contains("lost its rows");
        assertThat(query(Step.CHECK, 0)).isZero();
        run(Step.WRITE, 1);
        run(Step.DELETE_LATER, 1);
        cluster.runFor(Duration.ofSeconds(11));
        assertThat(query(Step.CHECK, 0)).isZero();
    }

    @Test
    void aFullTableWithoutEvictionTakesOnlyCallsThatFreeSpace() {
        create("none");
        assertThatThrownBy(
                        () -> {
                            for (int object = 0; object < 100; object++) run(Step.WRITE, object);
                        })
                .rootCause()
                .hasMessageContaining("eviction=none");
        run(Step.DELETE, 0);
        assertThat(run(Step.WRITE, 100)).isEqualTo(Bytes.ofLong(1));
    }

    @Test
    void aProgramThatFreesNothingIsAskedOnlyNowAndThen() {
        create("lru");
        for (int row = 0; row < 44; row++) run(Step.LITTER, row);
        cluster.runFor(Duration.ofSeconds(1));
        long before = chosenVictims();
        cluster.runFor(Duration.ofSeconds(1));
        assertThat(chosenVictims() - before).isBetween(1L, 50L);
    }

    @Test
    void argumentsCountTowardsTheLimitOfOneWrite() {
        create("lru");
        ProgramCall small = ObjectProgram.call(Step.WRITE, 1);
        var large =
                new ProgramCall(
                        small.kind(),
                        small.keys(),
                        small.arguments().concat(Bytes.wrap(new byte[MAX_BYTES / 16])));
        assertThatThrownBy(() ->
                        cluster.await(submit(new Command.Program(Requests.UNNUMBERED, large))))
                .rootCause()
                .hasMessageContaining("a sixteenth");
    }

    @Test
    void aDatabaseOfRedisHasOneShardAndNeverSplits() {
        var two = Map.of("partitioning", "prefix", "shards", "2");
        assertThatThrownBy(() -> cluster.await(requests().ensureTable("redis.2", two)))
                .rootCause()
                .hasMessageContaining("always one shard");
        TableId one =
                cluster.await(requests().ensureTable("redis.2", Map.of("partitioning", "prefix")))
                        .id();
        assertThatThrownBy(() ->
                        cluster.await(
                                requests()
                                        .administer(
                                                new AdminOperation.SplitTable(
                                                        one, Bytes.ofLong(1)))))
                .rootCause()
                .hasMessageContaining("always one shard");
    }
}
