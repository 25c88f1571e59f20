package io.capstan.sim.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.quorum.ReplicaCount;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The number of replicas that a request names decides which guarantee applies to it.
class QuorumOverlapTest {
    private final InvariantTestHarness harness = new InvariantTestHarness();
    private final AllowedAnomalies allowedAnomalies = new AllowedAnomalies(harness.violations, 0);

    QuorumOverlapTest() {
        harness.check(
                new ConsistencyLevelCheck(harness.violations, allowedAnomalies, Optional.empty()),
                allowedAnomalies);
        harness.createTable(
                "q", "replication=quorum,consistency=eventual,conflict=lww,read_quorum=one");
        harness.write(1, "q/a", "v1", 1, ReplicaCount.ALL);
        harness.write(1, "q/a", "v2", 2, ReplicaCount.ONE);
    }

    @Test
    void aReadMayMissAWriteWhoseQuorumItDoesNotMeet() {
        harness.read(2, "q/a", ReplicaCount.ONE, "v1", 1);
        assertThat(harness.explanation()).isEmpty();
    }

    @Test
    void aReadOfAllMeetsEveryWrite() {
        harness.read(2, "q/a", ReplicaCount.ALL, "v1", 1);
        assertThat(harness.explanation()).contains("from all = v1", "That breaks R + W > N");
    }

    @Test
    void aReadFromOneReplicaMeetsAWriteToAll() {
        harness.read(2, "q/a", ReplicaCount.ONE, "", 0);
        assertThat(harness.explanation()).contains("from one", "That breaks R + W > N");
    }

    @Test
    void aRemovedReplicaMayAnswerOnlyReadsBelowTheTablesQuorum() {
        harness.createTable("m", "replication=quorum,consistency=eventual,conflict=lww");
        harness.write(1, "m/a", "v1", 1, ReplicaCount.ALL);
        RemovedReplicasTest.replaceReplica3By4(allowedAnomalies.removedReplicas());
        harness.read(2, "m/a", ReplicaCount.ONE, "", 0);
        assertThat(harness.explanation()).isEmpty();
        harness.read(2, "m/a", ReplicaCount.MAJORITY, "", 0);
        assertThat(harness.explanation()).contains("from majority", "That breaks R + W > N");
    }

    @Test
    void onlyWritesBelowTheTablesQuorumMayBeLostWithARemovedReplica() {
        harness.createTable("m", "replication=quorum,consistency=eventual,conflict=lww");
        harness.write(1, "m/a", "v1", 1, ReplicaCount.ONE);
        RemovedReplicasTest.replaceReplica3By4(allowedAnomalies.removedReplicas());
        harness.read(2, "m/a", ReplicaCount.ALL, "", 0);
        assertThat(harness.explanation()).isEmpty();
        harness.write(1, "m/a", "v2", 2, ReplicaCount.MAJORITY);
        harness.read(2, "m/a", ReplicaCount.ALL, "v1", 1);
        assertThat(harness.explanation()).contains("from all", "That breaks R + W > N");
    }

    @Test
    void aValueReadFromAllReplicasIsNotMissedLater() {
        harness.read(2, "q/a", ReplicaCount.ALL, "v2", 2);
        harness.read(3, "q/a", ReplicaCount.ONE, "v1", 1);
        assertThat(harness.explanation()).contains("That breaks R + R > N");
    }
}
