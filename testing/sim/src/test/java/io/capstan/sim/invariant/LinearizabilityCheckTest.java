package io.capstan.sim.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.recording.operation.ClientOperation;
import org.junit.jupiter.api.Test;

class LinearizabilityCheckTest {
    private final InvariantTestHarness harness = new InvariantTestHarness();

    LinearizabilityCheckTest() {
        harness.check(new LinearizabilityCheck(harness.violations, false));
    }

    private void write(String value) {
        ClientOperation write = harness.invoke(1, ClientOperation.Kind.PUT, "t/a", value);
        harness.complete(write, ClientOperation.Result.OK, "", 1);
    }

    private void failComparison(String found) {
        ClientOperation cas = harness.invoke(2, ClientOperation.Kind.CAS, "t/a", "v9");
        harness.complete(cas, ClientOperation.Result.MISMATCH, found, 0);
    }

    @Test
    void aFailedComparisonWithTheCurrentValueIsValid() {
        write("v1");
        write("v2");
        failComparison("v2");
        assertThat(harness.explanation()).isEmpty();
    }

    @Test
    void aFailedComparisonWithAStaleValueIsAViolation() {
        write("v1");
        write("v2");
        failComparison("v1");
        assertThat(harness.explanation()).contains("v1", "a stale value");
    }
}
