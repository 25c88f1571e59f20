package io.capstan.checker.causal;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.RandomSessionHistory;
import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the checker with the definitions: on small histories every partial order is tried.
class CausalDefinitionTest {
    private static final int HISTORIES = 1500;

    @Test
    void theCheckerAgreesWithTheDefinitions() {
        Map<CausalModel, Integer> violated = new EnumMap<>(CausalModel.class);
        for (int seed = 0; seed < HISTORIES; seed++) {
            int operations = 4 + seed % 2;
            int sessions = 2 + seed / 2 % 2;
            int keys = 1 + seed / 4 % 2;
            var shape =
                    new RandomSessionHistory.Parameters(
                            HistoryWorkload.CAUSAL, operations, sessions, keys, false);
            agree(seed, RandomSessionHistory.history(seed, shape).history(), violated);
        }
        assertThat(violated.get(CausalModel.CC)).isBetween(HISTORIES / 10, HISTORIES * 9 / 10);
        assertThat(violated.get(CausalModel.CCV)).isGreaterThan(violated.get(CausalModel.CC));
        assertThat(violated.get(CausalModel.CM)).isGreaterThan(violated.get(CausalModel.CC));
    }

    @Test
    @Tag("slow")
    void theCheckerAgreesOnSixOperations() {
        Map<CausalModel, Integer> violated = new EnumMap<>(CausalModel.class);
        for (int seed = 0; seed < 150; seed++) {
            var shape =
                    new RandomSessionHistory.Parameters(
                            HistoryWorkload.CAUSAL, 6, 2 + seed % 2, 1 + seed % 3 / 2, false);
            agree(seed, RandomSessionHistory.history(~seed, shape).history(), violated);
        }
        assertThat(violated.get(CausalModel.CC)).isBetween(15, 135);
    }

    private static void agree(int seed, History history, Map<CausalModel, Integer> violated) {
        BruteForceCausalChecker definitions = new BruteForceCausalChecker(history);
        for (CausalModel model : CausalModel.values()) {
            boolean expected = definitions.isConsistent(model);
            violated.merge(model, expected ? 0 : 1, Integer::sum);
            boolean valid =
                    CausalChecker.check(history, model, CheckLimits.standard()).verdict()
                            instanceof Verdict.Valid;
            assertThat(valid).as("%s, seed %s", model, seed).isEqualTo(expected);
        }
    }
}
