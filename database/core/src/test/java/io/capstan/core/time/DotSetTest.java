package io.capstan.core.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.random.Randomness;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the interval set with a plain set of dots.
class DotSetTest {
    @Test
    @Tag("slow")
    void itBehavesLikeAPlainSetOfDots() {
        Randomness random = new Randomness(7);
        DotSet dots = new DotSet();
        TreeSet<Dot> plain = new TreeSet<>();
        for (int step = 0; step < 5_000 * Integer.getInteger("capstan.rounds", 1); step++) {
            WriterIncarnation origin =
                    new WriterIncarnation(new ReplicaId(1L + random.below(2)), 1);
            long first = 1L + random.below(60);
            if (random.chance(0.5)) {
                Dot gone = new Dot(origin, first);
                dots.remove(gone);
                plain.remove(gone);
            } else {
                long last = first + random.below(4);
                dots.add(origin, new DotSet.Interval(first, last));
                for (long number = first; number <= last; number++)
                    plain.add(new Dot(origin, number));
            }
            assertThat(dots.count()).isEqualTo(plain.size());
            assertThat(dots.first(Integer.MAX_VALUE)).isEqualTo(List.copyOf(plain));
        }
        assertThat(dots.copy().count()).isEqualTo(dots.count());
    }

    @Test
    void contiguousOfAReplicaCoversAllItsIncarnationsAndNoOtherReplica() {
        DotSet dots = new DotSet();
        for (long replica = 1; replica <= 3; replica++)
            for (long epoch = 1; epoch <= 2; epoch++)
                dots.add(
                        new WriterIncarnation(new ReplicaId(replica), epoch),
                        new DotSet.Interval(1, 10 * replica + epoch));
        ReplicaId second = new ReplicaId(2);
        assertThat(dots.contiguous(second).counts())
                .isEqualTo(
                        Map.of(
                                new WriterIncarnation(second, 1),
                                21L,
                                new WriterIncarnation(second, 2),
                                22L));
        assertThat(dots.contiguous(new ReplicaId(4))).isEqualTo(VectorClock.EMPTY);
    }
}
