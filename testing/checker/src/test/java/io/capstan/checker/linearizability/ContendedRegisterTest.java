package io.capstan.checker.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.RandomRegisterHistory;
import io.capstan.checker.TestHistory;
import io.capstan.checker.history.EventType;
import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.Value;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One register, few values, many concurrent clients, and crashed operations that stay open: the
/// worst case for a search.
@Tag("slow")
class ContendedRegisterTest {
    private static final RandomRegisterHistory.Parameters CALM =
            new RandomRegisterHistory.Parameters(1500, 20, 5, 33, 0);
    private static final int ROUNDS = Integer.getInteger("capstan.rounds", 1);
    private static final RandomRegisterHistory.Parameters CRASHING =
            new RandomRegisterHistory.Parameters(1500, 20, 5, 33, 3);

    @Test
    void validHistoriesOfTwentyClientsAreValid() {
        for (int seed = 0; seed < Math.min(3, ROUNDS); seed++) {
            for (RandomRegisterHistory.Parameters shape : List.of(CALM, CRASHING)) {
                assertThat(check(RandomRegisterHistory.events(seed, shape)))
                        .as("seed %s, %s", seed, shape)
                        .isInstanceOf(Verdict.Valid.class);
            }
        }
    }

    @Test
    void anUnwrittenValueIsFoundUnderContention() {
        for (int seed = 0; seed < Math.min(2, ROUNDS); seed++) {
            List<HistoryEvent> events =
                    new ArrayList<>(RandomRegisterHistory.events(seed, CRASHING));
            for (int i = events.size() - 1; ; i--) {
                HistoryEvent e = events.get(i);
                if (e.type() == EventType.OK && e.function().equals("read")) {
                    events.set(
                            i,
                            new HistoryEvent(
                                    e.location(),
                                    e.index(),
                                    e.process(),
                                    e.type(),
                                    "read",
                                    null,
                                    Value.of(9)));
                    break;
                }
            }
            assertThat(check(events)).as("seed %s", seed).isInstanceOf(Verdict.Violated.class);
        }
    }

    @Test
    void aTightLimitGivesUnknownAndNeverAWrongVerdict() {
        History history =
                TestHistory.history(
                        HistoryWorkload.CAS_REGISTER,
                        Value.of(0),
                        RandomRegisterHistory.events(1, CRASHING));
        for (long steps : new long[] {1, 100, 2000}) {
            CheckLimits tight = new CheckLimits(steps, 1 << 18, Cancellation.never());
            assertThat(LinearizabilityChecker.check(history, tight))
                    .as("steps %s", steps)
                    .isNotInstanceOf(Verdict.Violated.class);
        }
    }

    private static Verdict check(List<HistoryEvent> events) {
        return LinearizabilityChecker.check(
                TestHistory.history(HistoryWorkload.CAS_REGISTER, Value.of(0), events),
                CheckLimits.standard());
    }
}
