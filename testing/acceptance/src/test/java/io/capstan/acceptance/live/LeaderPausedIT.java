package io.capstan.acceptance.live;

import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The leader is stopped again and again while clients read and write. It wakes with old beliefs
/// about who leads and what time it is, and must serve none of them.
final class LeaderPausedIT extends LiveFixture {
    @ParameterizedTest
    @ValueSource(strings = {"register", "kv"})
    void theHistoryIsValid(String workload) {
        offline.succeeds(
                "verify --workload %s --faults pause --leader-for %ds --duration %ds --seed %d"
                        .formatted(
                                workload,
                                scaled(4, 15),
                                scaled(10, 45),
                                ThreadLocalRandom.current().nextInt(1 << 15)));
    }
}
