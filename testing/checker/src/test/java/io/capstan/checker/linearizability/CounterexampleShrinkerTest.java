package io.capstan.checker.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.RandomRegisterHistory;
import io.capstan.checker.TestHistory;
import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.Value;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CounterexampleShrinkerTest {
    @Test
    void leavingOperationsOutKeepsAValidHistoryValid() {
        int smaller = 0;
        for (int seed = 0; seed < 4000; seed++) {
            var shape = new RandomRegisterHistory.Parameters(14, 3, 3, 40, 10);
            History history =
                    TestHistory.history(
                            HistoryWorkload.CAS_REGISTER,
                            Value.of(0),
                            RandomRegisterHistory.events(seed, shape));
            KeyHistory whole = KeyHistory.of(history, history.rowsByKey()[0]);
            BitSet out = new BitSet();
            SplittableRandom random = new SplittableRandom(seed);
            for (int i = 0; i < whole.size(); i++) out.set(i, random.nextInt(3) == 0);
            CounterexampleShrinker.keepObserved(whole, out);
            smaller += out.isEmpty() ? 0 : 1;
            int[] kept = IntStream.range(0, whole.size()).filter(i -> !out.get(i)).toArray();
            assertThat(LinearizabilityChecker.check(whole.only(kept), CheckLimits.standard()))
                    .as("seed %s without %s", seed, out)
                    .isInstanceOf(SearchResult.Linearizable.class);
        }
        assertThat(smaller).isGreaterThan(2000);
    }
}
