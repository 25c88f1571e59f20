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
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares every search algorithm with the definition, on small histories.
class SearchEnginesAgreeTest {
    private static final int HISTORIES = 6000;

    private static final RandomRegisterHistory.Parameters[] SHAPES = {
        new RandomRegisterHistory.Parameters(6, 3, 0, 0, 0),
        new RandomRegisterHistory.Parameters(7, 4, 0, 0, 30),
        new RandomRegisterHistory.Parameters(7, 4, 2, 0, 20),
        new RandomRegisterHistory.Parameters(7, 3, 3, 40, 30),
        new RandomRegisterHistory.Parameters(8, 5, 2, 50, 20),
        new RandomRegisterHistory.Parameters(7, 4, 3, 30, 60),
    };

    @Test
    @Tag("slow")
    void enginesAgreeWithTheDefinition() {
        int[] verdicts = new int[2];
        int byZones = 0;
        int obvious = 0;
        for (int seed = 0; seed < HISTORIES; seed++) {
            History history = someHistory(seed);
            boolean expected = BruteForceLinearizability.linearizable(history);
            verdicts[expected ? 1 : 0]++;
            KeyHistory operations = KeyHistory.of(history, history.rowsByKey()[0]);
            assertThat(
                            WingGongSearch.check(operations, budget())
                                    instanceof SearchResult.Linearizable)
                    .as("depth first, seed %s", seed)
                    .isEqualTo(expected);
            assertThat(
                            LinearizationFrontier.check(operations, budget(), SearchWidth.UNBOUNDED)
                                    instanceof SearchResult.Linearizable)
                    .as("breadth first, seed %s", seed)
                    .isEqualTo(expected);
            if (FastViolationFinder.find(operations) >= 0) {
                obvious++;
                assertThat(expected).as("obvious, seed %s", seed).isFalse();
            }
            if (ZoneChecker.canCheck(operations)) {
                byZones++;
                assertThat(ZoneChecker.check(operations) instanceof SearchResult.Linearizable)
                        .as("zones, seed %s", seed)
                        .isEqualTo(expected);
            }
        }
        assertThat(verdicts[0]).as("violated").isGreaterThan(HISTORIES / 5);
        assertThat(verdicts[1]).as("valid").isGreaterThan(HISTORIES / 5);
        assertThat(obvious).as("found without a search").isGreaterThan(verdicts[0] / 2);
        assertThat(byZones).as("decided by zones").isGreaterThan(HISTORIES / 10);
    }

    @Test
    void theReportedCompletionIsTheFirstThatCannotBeLinearized() {
        int broken = 0;
        for (int seed = 0; seed < HISTORIES / 4; seed++) {
            List<HistoryEvent> events = withoutFailures(someEvents(seed));
            History history =
                    TestHistory.history(HistoryWorkload.CAS_REGISTER, Value.of(0), events);
            KeyHistory operations = KeyHistory.of(history, history.rowsByKey()[0]);
            if (LinearizationFrontier.check(operations, budget(), SearchWidth.UNBOUNDED)
                    instanceof SearchResult.NotLinearizable(int at)) {
                broken++;
                int event = operations.ret[at];
                assertThat(linearizableUpTo(events, event)).as("before, seed %s", seed).isTrue();
                assertThat(linearizableUpTo(events, event + 1)).as("after %s", seed).isFalse();
            }
        }
        assertThat(broken).isGreaterThan(HISTORIES / 20);
    }

    /// Removes failed operations: the search knows from the start that they fail, but a prefix of
    /// the history does not show it.
    private static List<HistoryEvent> withoutFailures(List<HistoryEvent> events) {
        List<HistoryEvent> kept = new ArrayList<>(events);
        for (HistoryEvent failed : events) {
            if (failed.type() == EventType.FAIL) {
                int completion = kept.indexOf(failed);
                kept.remove(completion);
                for (int i = completion - 1; ; i--) {
                    if (kept.get(i).process().equals(failed.process())) {
                        kept.remove(i);
                        break;
                    }
                }
            }
        }
        return kept;
    }

    private static boolean linearizableUpTo(List<HistoryEvent> events, int end) {
        return BruteForceLinearizability.linearizable(
                TestHistory.history(
                        HistoryWorkload.CAS_REGISTER, Value.of(0), events.subList(0, end)));
    }

    private static History someHistory(int seed) {
        return TestHistory.history(HistoryWorkload.CAS_REGISTER, Value.of(0), someEvents(seed));
    }

    /// A valid history; two thirds of them get one or two false reads.
    private static List<HistoryEvent> someEvents(int seed) {
        SplittableRandom random = new SplittableRandom(~seed);
        List<HistoryEvent> events =
                new ArrayList<>(RandomRegisterHistory.events(seed, SHAPES[seed % SHAPES.length]));
        for (int lies = seed % 3; lies > 0; lies--) {
            falsifyRead(events, random);
        }
        return events;
    }

    private static void falsifyRead(List<HistoryEvent> events, SplittableRandom random) {
        int from = random.nextInt(events.size());
        for (int i = from; i < events.size(); i++) {
            HistoryEvent e = events.get(i);
            if (e.type() == EventType.OK && e.function().equals("read")) {
                Value made = Value.of(random.nextInt(4));
                events.set(
                        i,
                        new HistoryEvent(
                                e.location(),
                                e.index(),
                                e.process(),
                                e.type(),
                                "read",
                                null,
                                made));
                return;
            }
        }
    }

    private static SearchBudget budget() {
        return new SearchBudget(CheckLimits.standard(), Long.MAX_VALUE);
    }
}
