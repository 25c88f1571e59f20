package io.capstan.sim.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.RaftRules;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.recording.operation.ClientOperation;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The table `lossy` may lose writes at a failover; `durable` may not.
class FailoversTest {
    private static final Consistency FRESH = new Consistency.Bounded(Duration.ofMillis(1));

    private final InvariantTestHarness harness = new InvariantTestHarness();
    private final AllowedAnomalies allowedAnomalies = new AllowedAnomalies(harness.violations, 0);
    private final Failovers failovers = allowedAnomalies.failovers();

    FailoversTest() {
        harness.check(
                new ConsistencyLevelCheck(harness.violations, allowedAnomalies, Optional.empty()),
                allowedAnomalies,
                failovers);
        harness.createTable("durable", "");
        TablePolicy lossy =
                TablePolicy.DEFAULT.withProtocol(
                        "lossy",
                        EnumSet.of(Trait.ONE_ORDER, Trait.LEADER, Trait.LOSSY_FAILOVER),
                        new TreeMap<>());
        failovers.tableAdded("lossy", Guarantees.ofLog(RaftRules.INSTANCE, lossy, 1, 1));
        failovers.termKnown(leaderOf(1), 1);
    }

    private static ActorAddress leaderOf(int term) {
        return new ActorAddress(new NodeId(term), ShardId.NONE, new ReplicaId(term));
    }

    /// Session 1 writes `v1` and `v2`, at the indexes 1 and 2 of term 1.
    private void writeTwice(String table) {
        for (int index = 1; index <= 2; index++) {
            failovers.applied(leaderOf(1), index, HybridTime.ofMillis(index));
            harness.write(1, table + "/k", "v" + index, index);
        }
        harness.pass(10);
    }

    private void failOverAndApplyAt(long index) {
        failovers.termKnown(leaderOf(2), 2);
        failovers.applied(leaderOf(2), index, HybridTime.ofMillis(9));
    }

    @Test
    void aDurableTableMustNotReuseTheIndexOfAnAcknowledgedWrite() {
        writeTwice("durable");
        failOverAndApplyAt(3);
        assertThat(harness.explanation()).isEmpty();
        failovers.applied(leaderOf(2), 2, HybridTime.ofMillis(10));
        assertThat(harness.explanation()).contains("v2", "went on without it");
    }

    @Test
    void aDurableTableMustNotSkipAnAcknowledgedWrite() {
        writeTwice("durable");
        failovers.applied(leaderOf(2), 1, HybridTime.ofMillis(1));
        failOverAndApplyAt(3);
        assertThat(harness.explanation()).contains("v2", "went on without it");
    }

    @Test
    void aSnapshotMayBringAnAcknowledgedWrite() {
        writeTwice("durable");
        failovers.applied(leaderOf(2), 1, HybridTime.ofMillis(1));
        failovers.snapshotInstalled(leaderOf(2));
        failOverAndApplyAt(3);
        assertThat(harness.explanation()).isEmpty();
    }

    @Test
    void aLossyTableMayMissAWriteAfterAFailover() {
        writeTwice("lossy");
        failOverAndApplyAt(2);
        harness.read(2, "lossy/k", FRESH, "v1", 1);
        assertThat(harness.explanation()).isEmpty();
    }

    @Test
    void aLossyTableMissesNoWriteWithoutAFailover() {
        writeTwice("lossy");
        harness.read(2, "lossy/k", FRESH, "v1", 1);
        assertThat(harness.explanation()).contains("That breaks bounded");
    }

    @Test
    void aSessionMustNotLoseItsWriteSilently() {
        writeTwice("lossy");
        failOverAndApplyAt(2);
        harness.read(1, "lossy/k", Consistency.READ_YOUR_WRITES, "v1", 1);
        assertThat(harness.explanation()).contains("That breaks read your writes");
    }

    @Test
    void aSessionThatWasToldMayMissItsWrite() {
        writeTwice("lossy");
        failOverAndApplyAt(2);
        ClientOperation refused = harness.invoke(1, ClientOperation.Kind.GET, "lossy/k", "");
        refused.refusedWith(ErrorCode.HISTORY_LOST);
        harness.complete(refused, ClientOperation.Result.REFUSED, "", 0);
        harness.read(1, "lossy/k", Consistency.READ_YOUR_WRITES, "v1", 1);
        assertThat(harness.explanation()).isEmpty();
    }
}
