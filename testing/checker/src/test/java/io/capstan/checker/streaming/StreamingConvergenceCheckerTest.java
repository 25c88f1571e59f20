package io.capstan.checker.streaming;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.history.Value;
import java.util.LinkedHashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamingConvergenceCheckerTest {
    private static final Value X = Value.of("x");

    private final StreamingConvergenceChecker convergence = new StreamingConvergenceChecker();

    @Test
    void allFinalReadsMustAgree() {
        assertThat(convergence.read(1, X, 5, Value.of(1))).isEmpty();
        assertThat(convergence.read(2, X, 5, Value.of(1))).isEmpty();
        assertThat(convergence.read(3, X, 6, Value.of(2)).orElseThrow().explanation())
                .isEqualTo("at the end reader 3 finds 2, but reader 1 found 1.");
    }

    @Test
    void aFinalReadIsNoOlderThanAnyAcknowledgedWrite() {
        convergence.writeAcknowledged(X, 5);
        convergence.writeAcknowledged(X, 4);
        assertThat(convergence.read(1, X, 4, Value.of(1)).orElseThrow().explanation())
                .contains("finds 1 of version 4, although version 5 was acknowledged");
        assertThat(convergence.readNothing(1, X)).isPresent();
        assertThat(convergence.read(1, X, 7, Value.of(2))).isEmpty();
    }

    @Test
    void siblingsAreComparedAsSets() {
        assertThat(convergence.read(1, X, bag(1, 2))).isEmpty();
        assertThat(convergence.read(2, X, bag(2, 1))).isEmpty();
        assertThat(convergence.read(3, X, bag(2))).isPresent();
    }

    private static Value bag(long... members) {
        LinkedHashSet<Value> bag = new LinkedHashSet<>();
        for (long member : members) {
            bag.addAll(List.of(Value.of(member)));
        }
        return new Value.SetValue(bag);
    }
}
