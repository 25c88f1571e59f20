package io.capstan.core.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.random.Randomness;
import io.capstan.core.time.VectorClock.Order;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class VectorClockTest {
    private static final List<VectorClock> SAMPLES = samples();

    @Test
    void coveringIsAPartialOrder() {
        for (VectorClock a : SAMPLES) {
            assertThat(a.covers(a)).isTrue();
            for (VectorClock b : SAMPLES) {
                if (a.covers(b) && b.covers(a)) assertThat(a).isEqualTo(b);
                for (VectorClock c : SAMPLES)
                    if (a.covers(b) && b.covers(c)) assertThat(a.covers(c)).isTrue();
            }
        }
    }

    @Test
    void mergingGivesTheLeastUpperBound() {
        for (VectorClock a : SAMPLES)
            for (VectorClock b : SAMPLES) {
                VectorClock both = a.merge(b);
                assertThat(both.covers(a)).isTrue();
                assertThat(both.covers(b)).isTrue();
                for (VectorClock c : SAMPLES)
                    if (c.covers(a) && c.covers(b)) assertThat(c.covers(both)).isTrue();
            }
    }

    @Test
    void mergingIsCommutativeAssociativeAndIdempotent() {
        for (VectorClock a : SAMPLES) {
            assertThat(a.merge(a)).isEqualTo(a);
            assertThat(a.merge(VectorClock.EMPTY)).isEqualTo(a);
            for (VectorClock b : SAMPLES) {
                assertThat(a.merge(b)).isEqualTo(b.merge(a));
                for (VectorClock c : SAMPLES)
                    assertThat(a.merge(b).merge(c)).isEqualTo(a.merge(b.merge(c)));
            }
        }
    }

    @Test
    void theOrderIsThatOfHappenedBefore() {
        WriterIncarnation n1 = new WriterIncarnation(new ReplicaId(1), 1);
        WriterIncarnation n2 = new WriterIncarnation(new ReplicaId(2), 1);
        VectorClock first = VectorClock.EMPTY.increment(n1);
        VectorClock then = first.increment(n2);
        VectorClock aside = first.increment(n1);
        assertThat(first.compare(then)).isEqualTo(Order.BEFORE);
        assertThat(then.compare(first)).isEqualTo(Order.AFTER);
        assertThat(then.compare(aside)).isEqualTo(Order.CONCURRENT);
        assertThat(then.compare(first.increment(n2))).isEqualTo(Order.EQUAL);
        assertThat(then.merge(aside).compare(aside)).isEqualTo(Order.AFTER);
    }

    @Test
    void incrementGivesAStrictlyLaterClock() {
        for (VectorClock clock : SAMPLES)
            for (long node = 1; node <= 4; node++)
                assertThat(
                                clock.increment(new WriterIncarnation(new ReplicaId(node), 1))
                                        .compare(clock))
                        .isEqualTo(Order.AFTER);
    }

    @Test
    void aCountOfZeroEqualsAMissingEntry() {
        TreeMap<WriterIncarnation, Long> zero = new TreeMap<>();
        zero.put(new WriterIncarnation(new ReplicaId(1), 1), 0L);
        assertThat(new VectorClock(zero)).isEqualTo(VectorClock.EMPTY);
        zero.put(new WriterIncarnation(new ReplicaId(1), 1), -1L);
        assertThatThrownBy(() -> new VectorClock(zero)).isInstanceOf(Invariant.Violation.class);
    }

    private static List<VectorClock> samples() {
        Randomness random = new Randomness(1);
        List<VectorClock> samples = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            TreeMap<WriterIncarnation, Long> counts = new TreeMap<>();
            for (long node = 1; node <= 3; node++)
                counts.put(new WriterIncarnation(new ReplicaId(node), 1), random.below(3L));
            samples.add(new VectorClock(counts));
        }
        return samples;
    }
}
