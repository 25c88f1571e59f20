package io.capstan.sim.trace;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TraceHashTest {
    private static TraceHash filled(TraceHash hash, long odd) {
        for (long i = 0; i < 1_000; i++) hash.add(i, 1, 2, 3, i == 500 ? odd : i);
        return hash;
    }

    @Test
    void theSameEventsGiveTheSameHash() {
        assertThat(filled(TraceHash.hashOnly(), 1).hex())
                .isEqualTo(filled(TraceHash.keepingEvents(), 1).hex())
                .hasSize(64);
    }

    @Test
    void aDifferentEventChangesTheHashAndIsReported() {
        TraceHash first = filled(TraceHash.keepingEvents(), 1);
        TraceHash second = filled(TraceHash.comparingWith(first), 2);
        assertThat(second.hex()).isNotEqualTo(first.hex());
        assertThat(second.divergence().orElseThrow()).startsWith("event 500:");
    }

    @Test
    void aShorterRunDiverges() {
        TraceHash first = filled(TraceHash.keepingEvents(), 1);
        TraceHash second = TraceHash.comparingWith(first);
        second.add(0, 1, 2, 3, 0);
        assertThat(second.divergence().orElseThrow()).contains("ended after 1 of 1000");
    }
}
