package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Outcome;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.HealJob;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The founders n1 to n3 name no region; nodes that join are in `us`.
class DeclaredReplicasTest {
    private final JobCluster cluster = new JobCluster(3, JobCluster.RAFT);

    private void join(String... names) {
        for (String name : names) {
            cluster.world.machine(name).locality = new Locality("us", "");
            cluster.world.start(name);
        }
        cluster.world.run(Duration.ofSeconds(2));
    }

    private void create(String policy, String declared) {
        var table = new AdminOperation.CreateTable("t", JobCluster.policy(policy));
        assertThat(
                        cluster.ask(
                                new AdminOperation.CreatePlacedTable(
                                        table,
                                        new TreeMap<>(Map.of(DeclaredReplicas.OPTION, declared)))))
                .isInstanceOf(Outcome.Done.class);
    }

    private TableEntry table() {
        return cluster.catalog().table("t").orElseThrow();
    }

    private static Optional<String> difference(Catalog catalog) {
        TableId table = catalog.table("t").orElseThrow().id();
        return DeclaredReplicas.in(catalog.rows(), table)
                .orElseThrow()
                .difference(catalog.shardsOf(table).values(), Localities.in(catalog.rows()));
    }

    private AdminOperation.AlterTable alterTo(int replicas) {
        return new AdminOperation.AlterTable(
                "t",
                table().policy(),
                JobCluster.policy(JobCluster.QUORUM + " replicas=" + replicas));
    }

    @Test
    void aTableGrowsToItsCountsAsNodesJoin() {
        create(JobCluster.QUORUM, "datacenter1:3,us:1");
        assertThat(difference(cluster.catalog()))
                .contains(
                        "4 replicas (3 in datacenter1, 1 in us), but has 3 replicas (3 in datacenter1)");
        join("n4", "n5");
        cluster.await(
                "it has grown",
                catalog ->
                        difference(catalog).isEmpty() && catalog.runningPolicyChanges().isEmpty());
        assertThat(cluster.refusal(alterTo(2))).contains("ALTER KEYSPACE");
    }

    @Test
    void neitherBalancingNorDrainingNorHealingBreaksTheCounts() {
        join("n4", "n5");
        create(JobCluster.RAFT, "datacenter1:3,us:1");
        cluster.set("balancing=on healing=on node.replace_after=10s");
        assertThat(cluster.refusal(new AdminOperation.RemoveNode(cluster.id("n3"))))
                .contains("ALTER KEYSPACE");
        cluster.world.kill("n3");
        assertThat(cluster.awaitJob(HealJob.KIND, Job::needsDecision).detail())
                .contains("3 in datacenter1");
        assertThat(difference(cluster.catalog())).isEmpty();
    }

    @Test
    void anAlterationReplacesTheDeclaredNumber() {
        create(JobCluster.QUORUM, "3");
        assertThat(cluster.ask(alterTo(1))).isInstanceOf(Outcome.Done.class);
        cluster.world.run(Duration.ofSeconds(10));
        assertThat(table().policy().replicas()).isEqualTo(1);
        assertThat(difference(cluster.catalog())).isEmpty();
    }

    @Test
    void theStoredFormStaysTheSame() {
        for (String stored : List.of("3", "2 altered", "eu:3,us:1", "eu:2 altered")) {
            DeclaredReplicas declared = DeclaredReplicas.parse(stored).orElseThrow();
            assertThat(declared.rowValue().utf8()).isEqualTo(stored);
            assertThat(declared.key(new TableId(7)).hex())
                    .isEqualTo("706c6163656d656e742f00000000000000072f7265706c69636173");
        }
    }
}
