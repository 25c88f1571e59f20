package io.capstan.checker.causal;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.RandomSessionHistory;
import io.capstan.checker.TestHistory;
import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The operations of a counter-example violate the model without the rest of their history, and not
/// merely because the write of a value is missing.
class CausalProofTest {
    private static final int HISTORIES = Integer.getInteger("capstan.histories", 120);

    @Test
    void theListedOperationsAloneViolateTheModel() {
        var shape = new RandomSessionHistory.Parameters(HistoryWorkload.CAUSAL, 14, 3, 2, false);
        for (int seed = 0; seed < HISTORIES; seed++) {
            for (CausalModel model : CausalModel.values())
                assertProof(RandomSessionHistory.history(seed, shape), model);
        }
    }

    @Test
    void aProofAboutCausalMemoryHasTheReadsThatForceItsOrder() {
        TestHistory history =
                TestHistory.of(HistoryWorkload.CAUSAL)
                        .wrote(0, "z", 1)
                        .wrote(0, "x", 1)
                        .wrote(0, "y", 1)
                        .wrote(1, "x", 2)
                        .foundNothing(1, "z")
                        .found(1, "y", 1)
                        .found(1, "x", 2);
        assertThat(check(history.history(), CausalModel.CM)).isInstanceOf(Verdict.Violated.class);
        assertProof(history, CausalModel.CM);
    }

    private static void assertProof(TestHistory whole, CausalModel model) {
        if (!(check(whole.history(), model) instanceof Verdict.Violated(var example))) return;
        List<HistoryEvent> events =
                example.operations().stream()
                        .flatMap(o -> whole.events().subList(o.invoked(), o.invoked() + 2).stream())
                        .toList();
        Verdict alone =
                check(TestHistory.history(HistoryWorkload.CAUSAL, Value.nil(), events), model);
        assertThat(alone).as("%s", example.sentences()).isInstanceOf(Verdict.Violated.class);
        if (example.operations().size() > 1)
            assertThat(alone).asString().doesNotContain("ever wrote");
    }

    private static Verdict check(History history, CausalModel model) {
        return CausalChecker.check(history, model, CheckLimits.standard()).verdict();
    }
}
