package io.capstan.checker.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.RandomRegisterHistory;
import io.capstan.checker.TestHistory;
import io.capstan.checker.history.EventType;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Hundreds of histories that are valid by construction, and the same ones with one known anomaly.
///
/// Without crashes, and with a new value for every write, each anomaly is certain to be a
/// violation.
@Tag("slow")
class InjectedAnomaliesTest {
    private static final int HISTORIES = 300;
    private static final RandomRegisterHistory.Parameters CALM =
            new RandomRegisterHistory.Parameters(200, 5, 0, 0, 0);

    @Test
    void validHistoriesAreValid() {
        for (int seed = 0; seed < HISTORIES; seed++) {
            for (RandomRegisterHistory.Parameters shape :
                    List.of(
                            CALM,
                            new RandomRegisterHistory.Parameters(200, 6, 0, 0, 15),
                            new RandomRegisterHistory.Parameters(200, 5, 4, 35, 8))) {
                assertThat(check(RandomRegisterHistory.events(seed, shape)))
                        .as("seed %s, %s", seed, shape)
                        .isInstanceOf(Verdict.Valid.class);
            }
        }
    }

    @Test
    void aStaleReadIsFound() {
        for (int seed = 0; seed < HISTORIES; seed++) {
            List<HistoryEvent> events = RandomRegisterHistory.events(seed, CALM);
            int read = someRead(events, seed);
            Value old = overwrittenBefore(events, invocationOf(events, read));
            assertViolated(events, read, old, seed);
        }
    }

    @Test
    void aLostWriteIsFound() {
        for (int seed = 0; seed < HISTORIES; seed++) {
            List<HistoryEvent> events = RandomRegisterHistory.events(seed, CALM);
            assertViolated(events, someRead(events, seed), Value.of(0), seed);
        }
    }

    @Test
    void aReadOfALaterWriteIsFound() {
        for (int seed = 0; seed < HISTORIES; seed++) {
            List<HistoryEvent> events = RandomRegisterHistory.events(seed, CALM);
            int read = someRead(events, seed);
            Value later =
                    events.subList(read + 1, events.size()).stream()
                            .filter(e -> e.function().equals("write"))
                            .filter(e -> e.type() == EventType.INVOKE)
                            .findFirst()
                            .map(HistoryEvent::valueOrNil)
                            .orElse(Value.of(-1));
            assertViolated(events, read, later, seed);
        }
    }

    private static void assertViolated(List<HistoryEvent> events, int read, Value seen, int seed) {
        List<HistoryEvent> broken = new ArrayList<>(events);
        HistoryEvent e = events.get(read);
        broken.set(
                read,
                new HistoryEvent(
                        e.location(), e.index(), e.process(), e.type(), e.function(), null, seen));
        Verdict verdict = check(broken);
        assertThat(verdict).as("seed %s", seed).isInstanceOf(Verdict.Violated.class);
        Counterexample example = ((Verdict.Violated) verdict).counterexample();
        assertThat(example.operations()).as("seed %s", seed).hasSizeBetween(1, 6);
    }

    /// A completed read from the second half of the history.
    private static int someRead(List<HistoryEvent> events, int seed) {
        int from = events.size() / 2 + new SplittableRandom(seed).nextInt(events.size() / 4);
        for (int i = from; i < events.size(); i++) {
            HistoryEvent e = events.get(i);
            if (e.type() == EventType.OK && e.function().equals("read")) {
                return i;
            }
        }
        throw new AssertionError("no read in the second half");
    }

    private static int invocationOf(List<HistoryEvent> events, int completion) {
        for (int i = completion - 1; ; i--) {
            if (events.get(i).process().equals(events.get(completion).process())) {
                return i;
            }
        }
    }

    /// The value of a write that completed before another write began, which in turn completed
    /// before this event.
    private static Value overwrittenBefore(List<HistoryEvent> events, int moment) {
        int overwriterCall = -1;
        for (int i = moment - 1; i >= 0; i--) {
            HistoryEvent e = events.get(i);
            if (e.type() == EventType.OK && e.function().equals("write")) {
                if (overwriterCall < 0) {
                    overwriterCall = invocationOf(events, i);
                } else if (i < overwriterCall) {
                    return e.valueOrNil();
                }
            }
        }
        return Value.of(0);
    }

    private static Verdict check(List<HistoryEvent> events) {
        return LinearizabilityChecker.check(
                TestHistory.history(HistoryWorkload.CAS_REGISTER, Value.of(0), events),
                CheckLimits.standard());
    }
}
