package io.capstan.node.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Outcome;
import io.capstan.core.shard.Partitioning;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node starts from an old copy of its data folder.
class RestoredFolderTest extends ClusterWithRows {
    private void restore(TestNode node, TestNode backup) {
        cluster.kill(node.name);
        node.restoreFrom(backup);
        cluster.start(node.name);
    }

    private void awaitNewReplicas(SortedMap<ShardId, ReplicaId> before) {
        cluster.runUntil(
                "n3 has new replicas",
                () ->
                        n3.votesInShards(before.size())
                                && Collections.disjoint(
                                        n3.replicas().entrySet(), before.entrySet()));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void itBecomesAFullMemberWithNewReplicas(int restartsSinceCopy) {
        TestNode backup = cluster.copy("n3", "backup");
        for (int i = 0; i < restartsSinceCopy; i++) {
            cluster.kill("n3");
            cluster.start("n3");
            runSeconds(4);
        }
        client.createTable(n1, "later", TestCluster.policy(1));
        write(n3, "second");
        runSeconds(3);
        SortedMap<ShardId, ReplicaId> before = n3.replicas();
        restore(n3, backup);
        awaitNewReplicas(before);
        cluster.kill("n1");
        runSeconds(5);
        assertRows(n3, "second");
        write(n3, "third");
    }

    @Test
    void peersRecognizeItAfterTheirOwnRestart() {
        TestNode backup = cluster.copy("n3", "backup");
        write(n3, "second");
        runSeconds(2);
        SortedMap<ShardId, ReplicaId> before = n3.replicas();
        restore(n3, backup);
        for (int i = 0; i < 4; i++) {
            List.of("n1", "n2", "n3").forEach(cluster::kill);
            List.of("n1", "n2", "n3").forEach(cluster::start);
            runSeconds(i);
        }
        awaitNewReplicas(before);
        assertRows(n3, "second");
    }

    @Test
    void itDoesNotElectALeaderThatLacksWhatItHadAcknowledged() {
        cluster.partition("n2");
        runSeconds(5);
        TestNode backup = cluster.copy("n3", "backup");
        write(n3, "second");
        cluster.partition("n1");
        n3.startOptions = AS_COPY;
        restore(n3, backup);
        assertThat(client.ask(n2, client.read(ledger, "key", Consistency.LINEARIZABLE)))
                .isNotInstanceOf(Outcome.Done.class);
        cluster.partition();
        runSeconds(15);
        assertRows(n3, "second");
    }

    @Test
    void theOnlyReplicaOfAShardGoesOnOnlyIfItIsTrusted() {
        TablePolicy single =
                new TablePolicy(
                        "raft",
                        1,
                        6,
                        Partitioning.HASH,
                        Duration.ofMinutes(10),
                        Consistency.LINEARIZABLE,
                        Optional.empty());
        TableId table = client.createTable(n1, "single", single);
        for (int i = 0; i < 30; i++) client.put(n1, table, "k" + i, "v");
        runSeconds(1);
        assertThat(n3.replicas()).hasSizeGreaterThan(SHARDS);
        TestNode backup = cluster.copy("n3", "backup");
        write(n3, "second");
        restore(n3, backup);
        cluster.runUntil("n3 ends", () -> isExcluded(n3));
        assertThat(n3.host().exclusion().orElseThrow()).hasMessageContaining("only replica");
        n3.startOptions = new StartOptions(List.of(), false, true);
        cluster.kill("n3");
        cluster.start("n3");
        runSeconds(15);
        assertThat(client.scan(n3, table, 100)).hasSize(30);
    }

    @Test
    void aRestoredMajorityWaitsUntilOneFolderIsTrusted() {
        TestNode backupOfN2 = cluster.copy("n2", "backup2");
        TestNode backupOfN3 = cluster.copy("n3", "backup3");
        write(n1, "second");
        runSeconds(1);
        SortedMap<ShardId, ReplicaId> before = n3.replicas();
        restore(n2, backupOfN2);
        restore(n3, backupOfN3);
        runSeconds(10);
        assertThat(client.put(n1, ledger, "other", "v")).isNotInstanceOf(Outcome.Done.class);
        cluster.kill("n2");
        n2.startOptions = new StartOptions(List.of(), false, true);
        cluster.start("n2");

        cluster.runUntil(
                "n3 has new replicas",
                () ->
                        n3.votesInShards(SHARDS)
                                && Collections.disjoint(
                                        n3.replicas().entrySet(), before.entrySet()));
        cluster.runUntil("n2 votes everywhere", () -> n2.votesInShards(SHARDS));
        assertRows(n3, "second");
    }
}
