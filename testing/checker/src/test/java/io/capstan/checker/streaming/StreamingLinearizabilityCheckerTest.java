package io.capstan.checker.streaming;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.RandomRegisterHistory;
import io.capstan.checker.TestHistory;
import io.capstan.checker.history.EventType;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.LinearizabilityChecker;
import io.capstan.checker.linearizability.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StreamingLinearizabilityCheckerTest {
    private static final Value KEY = Value.of("x");

    private static final RandomRegisterHistory.Parameters[] SHAPES = {
        new RandomRegisterHistory.Parameters(14, 3, 0, 0, 5),
        new RandomRegisterHistory.Parameters(14, 4, 2, 30, 10),
        new RandomRegisterHistory.Parameters(20, 5, 3, 40, 20),
        new RandomRegisterHistory.Parameters(12, 6, 0, 20, 30),
    };

    @Test
    @Tag("slow")
    void aViolationIsReportedAtTheFirstCompletionThatNothingExplains() {
        int violations = 0;
        for (int seed = 0; seed < 1200; seed++) {
            List<HistoryEvent> events = someEvents(seed);
            long reported = firstViolation(events);
            long expected = firstInexplicableCompletion(events);
            assertThat(reported).as("seed %s", seed).isEqualTo(expected);
            violations += expected < 0 ? 0 : 1;
        }
        assertThat(violations).isGreaterThan(200);
    }

    @Test
    void aViolationListsThePossibleValues() {
        StreamingLinearizabilityChecker kv = new StreamingLinearizabilityChecker(Value.nil());
        kv.write(1, KEY, Value.of(5));
        assertThat(kv.ok(1)).isEmpty();
        kv.write(2, KEY, Value.of(6));
        kv.read(3, KEY);
        Optional<LinearizabilityViolation> violation = kv.ok(3, Value.nil());
        assertThat(violation)
                .hasValueSatisfying(v -> {
                    assertThat(v.event()).isEqualTo(4);
                    assertThat(v.operation()).isEqualTo("read nil");
                    assertThat(v.possibleValues()).containsExactly(Value.of(5));
                    assertThat(v.recentEvents()).hasSize(5);
                });
    }

    @Test
    void aCrashedWriteMayTakeEffectLateButIsNotUndone() {
        StreamingLinearizabilityChecker kv = new StreamingLinearizabilityChecker(Value.of(0));
        kv.write(1, KEY, Value.of(1));
        assertThat(kv.info(1)).isEmpty();
        for (int value : new int[] {0, 1, 1}) {
            kv.read(2, KEY);
            assertThat(kv.ok(2, Value.of(value))).isEmpty();
        }
        kv.read(2, KEY);
        assertThat(kv.ok(2, Value.of(0))).isPresent();
    }

    @Test
    void aFailedWriteThatWasReadIsAViolationWhenItFails() {
        StreamingLinearizabilityChecker kv = new StreamingLinearizabilityChecker(Value.of(0));
        kv.write(1, KEY, Value.of(1));
        kv.read(2, KEY);
        assertThat(kv.ok(2, Value.of(1))).isEmpty();
        assertThat(kv.fail(1)).isPresent();
    }

    private static long firstViolation(List<HistoryEvent> events) {
        StreamingLinearizabilityChecker kv = new StreamingLinearizabilityChecker(Value.of(0));
        for (int i = 0; i < events.size(); i++) {
            Optional<LinearizabilityViolation> violation =
                    StreamingEventFeed.event(kv, KEY, events.get(i));
            if (violation.isPresent()) {
                return i;
            }
        }
        return -1;
    }

    private static long firstInexplicableCompletion(List<HistoryEvent> events) {
        for (int end = 1; end <= events.size(); end++) {
            if (events.get(end - 1).type() != EventType.INVOKE) {
                var history =
                        TestHistory.history(
                                HistoryWorkload.CAS_REGISTER, Value.of(0), events.subList(0, end));
                if (LinearizabilityChecker.check(history, CheckLimits.standard())
                        instanceof Verdict.Violated) {
                    return end - 1L;
                }
            }
        }
        return -1;
    }

    private static List<HistoryEvent> someEvents(int seed) {
        SplittableRandom random = new SplittableRandom(~seed);
        List<HistoryEvent> events =
                new ArrayList<>(RandomRegisterHistory.events(seed, SHAPES[seed % SHAPES.length]));
        if (seed % 2 == 0) {
            return events;
        }
        for (int i = random.nextInt(events.size()); i < events.size(); i++) {
            HistoryEvent e = events.get(i);
            if (e.type() == EventType.OK && e.function().equals("read")) {
                Value made = Value.of(random.nextInt(3));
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
                break;
            }
        }
        return events;
    }
}
