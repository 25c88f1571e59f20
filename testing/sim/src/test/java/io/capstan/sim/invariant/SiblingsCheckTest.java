package io.capstan.sim.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.recording.operation.ClientOperation;
import java.util.List;
import org.junit.jupiter.api.Test;

class SiblingsCheckTest {
    private final InvariantTestHarness harness = new InvariantTestHarness();

    SiblingsCheckTest() {
        harness.check(
                new SiblingsCheck(harness.violations, new AllowedAnomalies(harness.violations, 0)));
        harness.createTable(
                "s",
                "replication=quorum,consistency=eventual,conflict=siblings,read_quorum=one,write_quorum=one");
    }

    /// Session 2 reads `v1` and then writes a value to another row, which session 3 reads.
    private void learnOfFirstValueThroughAnotherRow() {
        harness.write(1, "s/a", "v1", 1);
        harness.read(2, "s/a", Consistency.EVENTUAL, "v1", 1);
        harness.write(2, "t/b", "v2", 2);
        harness.read(3, "t/b", Consistency.EVENTUAL, "v2", 2);
    }

    @Test
    void aCausalReadFindsValuesItsSessionDependsOn() {
        learnOfFirstValueThroughAnotherRow();
        harness.read(3, "s/a", Consistency.MONOTONIC_READS, "", 0);
        assertThat(harness.explanation()).isEmpty();
        harness.read(3, "s/a", Consistency.CAUSAL, "", 0);
        assertThat(harness.explanation()).contains("It misses v1", "through other values");
    }

    @Test
    void aPossiblyReplacedValueMayBeMissing() {
        learnOfFirstValueThroughAnotherRow();
        ClientOperation write = harness.invokeReplacing(1, "s/a", "v3", List.of("v1"));
        harness.complete(write, ClientOperation.Result.UNKNOWN, "", 0);
        harness.read(3, "s/a", Consistency.CAUSAL, "", 0);
        assertThat(harness.explanation()).isEmpty();
    }
}
