package io.capstan.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FailedCallsTest {

    @Test
    void attemptsDoubleHoweverFastCallsAreRefused() {
        for (int pause : new int[] {1, 20}) {
            FailedCalls calls = new FailedCalls(20);
            List<Integer> ends = new ArrayList<>();
            for (int now = 20; now < 500; now += pause) {
                calls.add(now);
                if (!calls.areTooMany()) continue;
                calls.endAttempt();
                ends.add(now);
            }
            assertThat(ends).containsExactly(60, 180, 420);
        }
    }
}
