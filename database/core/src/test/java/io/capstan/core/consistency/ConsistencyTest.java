package io.capstan.core.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency.Bounded;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConsistencyTest {
    private static final Consistency SHORT = new Bounded(Duration.ofSeconds(1));
    private static final Consistency LONG = new Bounded(Duration.ofSeconds(9));
    private static final List<Consistency> ALL =
            List.of(
                    Consistency.LINEARIZABLE,
                    SHORT,
                    LONG,
                    Consistency.CAUSAL,
                    Consistency.READ_YOUR_WRITES,
                    Consistency.MONOTONIC_READS,
                    Consistency.EVENTUAL);

    @Test
    void isAtLeastIsAPartialOrder() {
        for (Consistency a : ALL) {
            assertThat(a.isAtLeast(a)).isTrue();
            for (Consistency b : ALL) {
                if (a.isAtLeast(b) && b.isAtLeast(a)) assertThat(a).isEqualTo(b);
                for (Consistency c : ALL)
                    if (a.isAtLeast(b) && b.isAtLeast(c)) assertThat(a.isAtLeast(c)).isTrue();
            }
        }
    }

    @Test
    void linearizableIsTheStrongestLevelAndEventualTheWeakest() {
        for (Consistency level : ALL) {
            assertThat(Consistency.LINEARIZABLE.isAtLeast(level)).isTrue();
            assertThat(level.isAtLeast(Consistency.EVENTUAL)).isTrue();
        }
    }

    @Test
    void causalIsStrongerThanBothSessionLevelsWhichAreNotComparable() {
        assertThat(Consistency.CAUSAL.isAtLeast(Consistency.READ_YOUR_WRITES)).isTrue();
        assertThat(Consistency.CAUSAL.isAtLeast(Consistency.MONOTONIC_READS)).isTrue();
        assertThat(Consistency.READ_YOUR_WRITES.isAtLeast(Consistency.MONOTONIC_READS)).isFalse();
        assertThat(Consistency.MONOTONIC_READS.isAtLeast(Consistency.READ_YOUR_WRITES)).isFalse();
        assertThat(Consistency.READ_YOUR_WRITES.isAtLeast(Consistency.CAUSAL)).isFalse();
    }

    @Test
    void aSmallerBoundIsStrongerAndBoundsAreNotComparableWithSessionLevels() {
        assertThat(SHORT.isAtLeast(LONG)).isTrue();
        assertThat(LONG.isAtLeast(SHORT)).isFalse();
        for (Consistency session :
                List.of(
                        Consistency.CAUSAL,
                        Consistency.READ_YOUR_WRITES,
                        Consistency.MONOTONIC_READS)) {
            assertThat(session.isAtLeast(SHORT)).isFalse();
            assertThat(SHORT.isAtLeast(session)).isFalse();
        }
    }

    @Test
    void noOtherLevelIsAtLeastLinearizable() {
        for (Consistency level : ALL)
            assertThat(level.isAtLeast(Consistency.LINEARIZABLE))
                    .isEqualTo(level.equals(Consistency.LINEARIZABLE));
    }
}
