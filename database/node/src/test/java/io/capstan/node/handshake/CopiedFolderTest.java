package io.capstan.node.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Outcome;
import io.capstan.node.harness.TestNode;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

/// Two processes run from copies of one data folder.
class CopiedFolderTest extends ClusterWithRows {
    @Test
    void theCopyOfARunningNodeEndsBeforeItIsReady() {
        TestNode copy = cluster.copy("n3", "copy");
        cluster.start("copy");
        cluster.runUntil("the copy knows its state", () -> isReady(copy) || isExcluded(copy));
        assertThat(copy.host().exclusion().orElseThrow())
                .hasMessageContaining("already runs as node n3 at n3:1");
        assertThat(copy.steps).isZero();
        cluster.kill("n1");
        runSeconds(5);
        write(n3, "second");
        assertThat(n3.failures).isEmpty();
    }

    @Test
    void ofTwoThatStartTogetherExactlyOneEnds() {
        cluster.kill("n3");
        TestNode copy = cluster.copy("n3", "copy");
        runSeconds(2);
        cluster.start("n3");
        cluster.start("copy");
        runSeconds(10);
        assertThat(isExcluded(n3)).isNotEqualTo(isExcluded(copy));
        assertThat((isExcluded(n3) ? copy : n3).votesInShards(SHARDS)).isTrue();
    }

    @Test
    void aCopyFormsNoSecondMajorityAcrossAPartition() {
        cluster.kill("n3");
        TestNode copy = cluster.copy("n3", "copy");
        copy.startOptions = AS_COPY;
        cluster.partition("n2", "copy");
        cluster.start("n3");
        cluster.start("copy");
        runSeconds(10);
        write(n3, "second");
        assertThat(client.put(n2, ledger, "key", "other")).isNotInstanceOf(Outcome.Done.class);
        assertThat(copy.host().waitsFor().orElseThrow()).startsWith("n1 to confirm");
        cluster.partition();
        runSeconds(15);
        assertThat(isExcluded(copy)).isTrue();
        assertThat(copy.steps).isZero();
        assertRows(n3, "second");
    }

    @Test
    void anOriginalThatWasCutOffEndsIfItsCopyHasTakenOver() {
        cluster.partition("n3");
        TestNode copy = cluster.copy("n3", "copy");
        copy.startOptions = AS_COPY;
        cluster.start("copy");
        runSeconds(10);
        write(copy, "second");
        cluster.partition();
        cluster.runUntil("the original ends", () -> isExcluded(n3));
        assertRows(copy, "second");
    }

    @Test
    void aMovedFolderKeepsItsReplicas() {
        SortedMap<ShardId, ReplicaId> before = n3.replicas();
        cluster.kill("n3");
        TestNode moved = cluster.copy("n3", "moved");
        moved.startOptions = AS_COPY;
        cluster.start("moved");
        runSeconds(5);
        assertRows(moved, "first");
        assertThat(moved.replicas()).isEqualTo(before);
    }
}
