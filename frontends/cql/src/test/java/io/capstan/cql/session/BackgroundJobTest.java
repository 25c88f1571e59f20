package io.capstan.cql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.Promise;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.catalog.Job;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.cql.CqlGateway;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.serving.GatewayNode;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.gateway.GatewayCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackgroundJobTest {
    private static final int BATCHES = 100;

    private final GatewayCluster cluster =
            new GatewayCluster(
                    3,
                    GatewayKind.CQL,
                    CqlGateway::new,
                    world ->
                            world.runShardProgramsWith(
                                    CqlGateway.register(ShardPrograms.BUILT_IN)));

    /// The place of the node that has run each batch.
    private final List<Integer> batches = new ArrayList<>();

    @Test
    void aPausedJobStopsAtEveryNodeUntilItIsResumed() {
        requestAt(1);
        control(ControlJob.Action.PAUSE);
        int before = batches.size();

        requestAt(2);
        crash(1, 60);
        cluster.runFor(Duration.ofSeconds(20));

        assertThat(batches).hasSize(before).hasSizeLessThan(BATCHES);
        control(ControlJob.Action.RESUME);
        awaitState(Job.State.DONE);
        assertThat(batches).hasSize(BATCHES);
    }

    @Test
    void anotherNodeTakesOverOnlyFromADeadOne() {
        requestAt(1);
        requestAt(2);
        assertThat(batches).containsOnly(1);
        assertThat(job().done()).isPositive();

        crash(1, 60);

        awaitState(Job.State.DONE);
        assertThat(batches).hasSize(BATCHES).endsWith(2);
        assertThat(Jobs.all(catalog())).hasSize(1);
    }

    @Test
    void aJobEndsIfNoNodeHasItsWorkAnyMore() {
        requestAt(1);
        crash(1, 1);
        awaitState(Job.State.CANCELLED);
    }

    @Test
    void anIndexBuildNamesTheNodeThatItWaitsForAndLeavesTheCatalogQuiet() {
        var client = new TestClient(cluster, 3);
        client.run(
                "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
                "CREATE TABLE k.t (p int PRIMARY KEY, v int)",
                "INSERT INTO k.t (p, v) VALUES (1, 7)");
        crash(1, 30);
        cluster.runFor(Duration.ofSeconds(15));
        client.run("CREATE INDEX i ON k.t (v)");
        cluster.runFor(Duration.ofSeconds(5));
        assertThat(job().detail()).isEqualTo("k.i waits for node n1");

        awaitState(Job.State.DONE);

        assertThat(client.select("p FROM k.t WHERE v = 7")).hasSize(1);
        long changes = catalog().changes();
        cluster.runFor(Duration.ofSeconds(10));
        assertThat(catalog().changes()).isEqualTo(changes);
    }

    private void requestAt(int place) {
        GatewayNode node = cluster.gateways().node(place);
        node.jobs()
                .request(
                        LeasedKind.INDEX,
                        "count",
                        job ->
                                Promise.until(() ->
                                                batches.size() == BATCHES
                                                        ? Promise.of(true)
                                                        : job.batch(() -> {
                                                            batches.add(place);
                                                            job.advance(1);
                                                            return node.loop()
                                                                    .pause(Duration.ofMillis(50))
                                                                    .map(_ -> false);
                                                        }))
                                        .map(_ -> true));
        cluster.runFor(Duration.ofSeconds(2));
    }

    private void control(ControlJob.Action action) {
        cluster.await(
                cluster.gateways()
                        .node(3)
                        .cluster()
                        .administer(new ControlJob(job().id(), action)));
        cluster.runFor(Duration.ofSeconds(1));
    }

    private void crash(int place, int seconds) {
        cluster.world()
                .node(place)
                .crash(FaultKind.CRASH, 0, Duration.ofSeconds(seconds).toNanos());
    }

    private void awaitState(Job.State state) {
        cluster.runUntil(() -> job().state() == state);
    }

    private Job job() {
        return Jobs.all(catalog()).getFirst();
    }

    private Catalog catalog() {
        return cluster.world().node(3).host().knowledge().catalog();
    }
}
