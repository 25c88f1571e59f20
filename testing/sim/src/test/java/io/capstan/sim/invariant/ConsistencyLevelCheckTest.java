package io.capstan.sim.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.recording.operation.ClientOperation;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConsistencyLevelCheckTest {
    private final InvariantTestHarness harness = new InvariantTestHarness();

    ConsistencyLevelCheckTest() {
        AllowedAnomalies allowedAnomalies = new AllowedAnomalies(harness.violations, 0);
        harness.check(
                new ConsistencyLevelCheck(harness.violations, allowedAnomalies, Optional.empty()),
                allowedAnomalies);
    }

    private void readNothing(String place) {
        harness.read(1, place, Consistency.READ_YOUR_WRITES, "", 0);
    }

    @Test
    void aReadMustFindAValueWrittenAfterADeletion() {
        harness.write(1, "t/a", "v1", 1);
        harness.write(1, "t/a", "", 2);
        readNothing("t/a");
        assertThat(harness.explanation()).isEmpty();
        harness.write(1, "t/a", "v2", 3);
        readNothing("t/a");
        assertThat(harness.explanation()).contains("That breaks read your writes");
    }

    @Test
    void aDeletionOfUnknownOutcomeExplainsAMissingValue() {
        ClientOperation deletion = harness.invoke(2, ClientOperation.Kind.DELETE, "t/a", "");
        harness.complete(deletion, ClientOperation.Result.UNKNOWN, "", 0);
        harness.write(1, "t/a", "v1", 1);
        readNothing("t/a");
        assertThat(harness.explanation()).isEmpty();
    }

    @Test
    void aValueMustBeFoundUntilItExpires() {
        harness.createTable("t", "replication=quorum,consistency=eventual,conflict=lww,ttl=2s");
        harness.write(1, "t/a", "v1", 1);
        harness.pass(3_000);
        readNothing("t/a");
        assertThat(harness.explanation()).isEmpty();
        harness.write(1, "t/a", "v2", 3_000);
        readNothing("t/a");
        assertThat(harness.explanation()).contains("That breaks read your writes");
    }

    @Test
    void aWeakReadOfARegisterBindsItsSessionOnlyToChosenVersions() {
        harness.createTable("t", "replication=quorum,conflict=lww,conditional=on");
        harness.write(2, "t/a", "v1", 1);
        harness.write(2, "t/a", "v2", 2);
        harness.invoke(2, ClientOperation.Kind.PUT, "t/a", "v3");
        harness.read(1, "t/a", Consistency.EVENTUAL, "v3", 3);
        harness.read(1, "t/a", Consistency.MONOTONIC_READS, "v2", 2);
        assertThat(harness.explanation()).isEmpty();
        harness.read(3, "t/a", Consistency.EVENTUAL, "v3", 3);
        harness.read(3, "t/a", Consistency.MONOTONIC_READS, "v1", 1);
        assertThat(harness.explanation()).contains("That breaks monotonic reads");
    }

    /// Table `s` keeps concurrent values, which have no versions to compare.
    @Test
    void causalityHoldsAcrossTables() {
        harness.createTable("s", "replication=quorum,consistency=eventual,conflict=siblings");
        harness.write(1, "t/a", "v1", 1);
        harness.write(2, "t/a", "v2", 2);
        harness.write(2, "s/b", "v3", 3);
        harness.read(3, "s/b", Consistency.EVENTUAL, "v3", 3);
        harness.read(3, "t/a", Consistency.CAUSAL, "v1", 1);
        assertThat(harness.explanation()).contains("That breaks causal consistency");
    }
}
