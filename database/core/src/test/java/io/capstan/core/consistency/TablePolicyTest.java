package io.capstan.core.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.shard.Partitioning;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TablePolicyTest {
    private static final TablePolicy POLICY =
            new TablePolicy(
                            "raft",
                            3,
                            4,
                            Partitioning.RANGE,
                            Duration.ofMinutes(1),
                            Consistency.LINEARIZABLE,
                            Optional.of(Consistency.EVENTUAL),
                            Optional.empty(),
                            true,
                            true)
                    .withProtocol("mirror", Trait.ofConsensusLog(), Map.of("ack", "sync"));

    @Test
    void aCopyWithoutChangesIsEqual() {
        assertThat(POLICY.toBuilder().build()).isEqualTo(POLICY);
    }

    @Test
    void aChangedCopyKeepsWhatHasNoComponent() {
        TablePolicy copy = POLICY.toBuilder().replicas(5).build();

        assertThat(copy.replicas()).isEqualTo(5);
        assertThat(copy.protocolOptions()).containsEntry("ack", "sync");
        assertThat(copy.keepsPrefixes()).isTrue();
        assertThat(copy.has(Trait.TRANSACTIONS)).isTrue();
    }
}
