package io.capstan.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.TableCopy;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.node.Protocols;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogFile;
import io.capstan.node.control.job.Jobs;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The majority is lost while a job changes a table.
class RecoveryDuringJobsTest {
    @ParameterizedTest
    @CsvSource({
        "replication=raft, paxos, COPYING",
        "replication=raft, paxos, FENCED",
        "replication=raft, paxos, SWITCHED",
        "replication=quorum conflict=lww, raft, FENCED"
    })
    void noStageOfACopyLosesTheTable(String from, String to, TableCopy.Stage stage) {
        var cluster = new DamagedCluster(3);
        TableId source = cluster.create("t", from);
        cluster.put(source, "kept", "a");
        cluster.administer(
                new AdminOperation.CopyTable(
                        source, "t", new TreeMap<>(Map.of("replication", to))));
        for (int i = 0; i < 10_000 && stageAt(cluster, source) != stage; i++)
            cluster.world.run(Duration.ofMillis(1));
        assertThat(stageAt(cluster, source)).isEqualTo(stage);
        cluster.killAllAtOnce();

        assertThat(cluster.recover("n1").tables()).hasSize(1);
        assertThat(cluster.catalog().copies().running()).isEmpty();
        assertThat(cluster.catalog().versionHolds()).isEmpty();
        assertThat(cluster.catalog().shards()).hasSize(2);
        assertServesAndCanBeAltered(cluster);
    }

    private static TableCopy.Stage stageAt(DamagedCluster cluster, TableId source) {
        var saved = new Catalog();
        new CatalogFile(cluster.n1().disk).load(saved);
        return saved.copies().from(source).map(TableCopy::stage).orElse(TableCopy.Stage.CANCELLED);
    }

    @ParameterizedTest
    @CsvSource({
        "replication=raft, move, 10",
        "replication=raft, drain, 40",
        "replication=raft, alter, 20",
        "replication=raft, remove, 20",
        "replication=quorum conflict=lww, move, 10",
        "replication=quorum conflict=lww, alter, 20",
        "replication=multi_primary conflict=lww, drain, 40"
    })
    void noOtherJobLosesTheTable(String options, String job, int millis) {
        var cluster = new DamagedCluster(3);
        TableId table = cluster.create("t", options);
        cluster.put(table, "kept", "a");
        cluster.join("n4");
        var n2 = cluster.world.node("n2").id();
        cluster.administer(
                switch (job) {
                    case "move" ->
                            new AdminOperation.MoveReplica(
                                    cluster.shards(table).getFirst().shard(),
                                    n2,
                                    cluster.world.node("n4").id());
                    case "drain" -> new AdminOperation.DrainNode(n2);
                    case "remove" -> new AdminOperation.RemoveNode(n2);
                    default -> alteration(cluster, "replicas", "4");
                });
        cluster.world.run(Duration.ofMillis(millis));
        cluster.killAllAtOnce();

        cluster.recover("n1");
        assertServesAndCanBeAltered(cluster);
    }

    private static AdminOperation alteration(DamagedCluster cluster, String option, String value) {
        TablePolicy policy = cluster.catalog().table("t").orElseThrow().policy();
        return new AdminOperation.AlterTable(
                "t", policy, Protocols.REGISTRY.alter(policy, Map.of(option, value)).orElseThrow());
    }

    private static void assertServesAndCanBeAltered(DamagedCluster cluster) {
        cluster.join("n5", "n6", "n7");
        cluster.await(
                "new replicas",
                catalog ->
                        catalog.runningPolicyChanges().isEmpty()
                                && Jobs.unfinished(catalog).isEmpty()
                                && catalog.removed().stream()
                                        .allMatch(node -> catalog.shardsOn(node.id()).isEmpty()));
        TableId table = cluster.catalog().table("t").orElseThrow().id();
        assertThat(cluster.client.get(cluster.n1(), table, "a", Consistency.EVENTUAL))
                .isEqualTo("kept");
        cluster.put(table, "new", "b");
        cluster.administer(alteration(cluster, "version_age", "20m"));
    }
}
