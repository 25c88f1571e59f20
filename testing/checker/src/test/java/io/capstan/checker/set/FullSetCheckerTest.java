package io.capstan.checker.set;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.TestHistory;
import io.capstan.checker.history.EventMetadata;
import io.capstan.checker.history.EventType;
import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.Cancellation;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class FullSetCheckerTest {
    @Test
    void anElementThatVanishesIsLost() {
        TestHistory story = add(add(story(), 0, 1), 0, 2);
        CheckReport report = check(read(read(story, 1, 1, 2), 2, 1));
        assertThat(report.violation()).isEqualTo("lost elements");
        assertThat(report.figures().toString()).contains("lost [2]", "stable-count 1");
        assertThat(sentence(report))
                .isEqualTo(
                        "process 0 added 2 (events 2..3) and process 1 still found it (events"
                                + " 4..5), but process 2's read (events 6..7) does not contain it,"
                                + " and neither does any later read: the element is lost.");
        assertThat(check(read(story, 1, 1, 2)).verdict()).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void aStaleReadBreaksOnlyALinearizableSet() {
        TestHistory story = read(read(read(add(story(), 0, 1), 1, 1), 2), 3, 1);
        assertThat(check(story).verdict()).isInstanceOf(Verdict.Valid.class);
        assertThat(check(story).figures().toString()).contains("stale [1]");
        CheckReport strict = FullSetChecker.check(story.history(), true, CheckLimits.standard());
        assertThat(strict.violation()).isEqualTo("had stale reads");
    }

    @Test
    void withoutAStableElementTheVerdictIsUnknown() {
        CheckReport report = check(add(story(), 0, 1));
        assertThat(report.verdict()).isInstanceOf(Verdict.Unknown.class);
        assertThat(report.figures().toString()).contains("never-read [1]");
    }

    @Test
    void duplicatedAndUnexpectedElementsAreViolations() {
        CheckReport twice = check(read(add(story(), 0, 1), 1, 1, 1));
        assertThat(twice.violation()).isEqualTo("contains duplicate elements");
        assertThat(sentence(twice)).endsWith("contains 1 more than once.");
        CheckReport unexpected = check(add(read(add(story(), 0, 1), 1, 1, 9), 0, 9));
        assertThat(unexpected.violation()).isEqualTo("contains unexpected elements");
        assertThat(sentence(unexpected)).endsWith("contains 9, which no process had tried to add.");
    }

    @Test
    void latencyRunsFromAcknowledgementToTheLastReadWithoutTheElement() {
        TestHistory story = story();
        at(story, 0, EventType.INVOKE, "add", Value.of(1), 0);
        at(story, 0, EventType.OK, "add", Value.of(1), 1_000_000);
        at(story, 1, EventType.INVOKE, "read", Value.nil(), 6_000_000);
        at(story, 1, EventType.OK, "read", Value.vector(), 7_000_000);
        at(story, 1, EventType.INVOKE, "read", Value.nil(), 8_000_000);
        at(story, 1, EventType.OK, "read", Value.vector(Value.of(1)), 9_000_000);
        assertThat(check(story).figures().toString())
                .contains("stable-latencies-ms {0.0 5 0.5 5 0.95 5 0.99 5 1.0 5}");
    }

    @Test
    void reachingALimitGivesUnknown() {
        History history = read(add(story(), 0, 1), 1).history();
        assertThat(
                        FullSetChecker.check(
                                        history, false, new CheckLimits(0, 1, Cancellation.never()))
                                .verdict())
                .isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void lostElementsMatchTheDefinition() {
        int lost = 0;
        for (int seed = 0; seed < 3000; seed++) {
            History history = random(new SplittableRandom(seed)).history();
            List<Long> expected = lost(history);
            lost += expected.isEmpty() ? 0 : 1;
            CheckReport report = check(history);
            assertThat(report.figures().toString())
                    .as("seed %s", seed)
                    .contains(
                            "lost ["
                                    + String.join(
                                            " ", expected.stream().map(String::valueOf).toList())
                                    + "]");
        }
        assertThat(lost).isBetween(300, 2700);
    }

    /// Overlapping additions and reads by three processes; each read finds random elements of those
    /// whose addition has begun.
    private static TestHistory random(SplittableRandom random) {
        TestHistory story = story();
        long[] pending = new long[3];
        List<Long> begun = new ArrayList<>();
        for (int i = 0; i < 14; i++) {
            int p = random.nextInt(3);
            if (pending[p] == 0) {
                pending[p] = random.nextBoolean() ? -1 : begun.size() + 1;
                if (pending[p] > 0) begun.add(pending[p]);
                boolean adds = pending[p] > 0;
                story.invoke(p, adds ? "add" : "read", adds ? Value.of(pending[p]) : null);
            } else {
                boolean adds = pending[p] > 0;
                Value found =
                        Value.vector(
                                begun.stream()
                                        .filter(e -> random.nextInt(4) > 0)
                                        .map(Value::of)
                                        .toArray(Value[]::new));
                story.ok(p, adds ? "add" : "read", adds ? Value.of(pending[p]) : found);
                pending[p] = 0;
            }
        }
        return story;
    }

    private static List<Long> lost(History history) {
        TreeSet<Long> lost = new TreeSet<>();
        for (int add = 0; add < history.size(); add++) {
            if (history.kind(add) == RegisterOperationKind.READ) continue;
            int known = history.completed(add);
            int present = -1;
            int absent = -1;
            for (int read = 0; read < history.size(); read++) {
                boolean counts =
                        history.kind(read) == RegisterOperationKind.READ
                                && history.outcome(read) == OperationOutcome.OK
                                && history.completed(read) > history.invoked(add);
                if (!counts) continue;
                int element = history.first(add);
                if (Arrays.stream(history.elements(read)).anyMatch(e -> e == element)) {
                    known = Math.min(known, history.completed(read));
                    present = Math.max(present, history.invoked(read));
                } else {
                    absent = Math.max(absent, history.invoked(read));
                }
            }
            boolean gone = absent > present && absent > known;
            if (gone) lost.add(((Value.IntegerValue) history.value(history.first(add))).number());
        }
        return List.copyOf(lost);
    }

    private static TestHistory story() {
        return TestHistory.of(HistoryWorkload.SET_FULL);
    }

    private static TestHistory add(TestHistory story, long process, long element) {
        return story.invoke(process, "add", Value.of(element))
                .ok(process, "add", Value.of(element));
    }

    private static TestHistory read(TestHistory story, long process, long... elements) {
        Value[] found = Arrays.stream(elements).mapToObj(Value::of).toArray(Value[]::new);
        return story.invoke(process, "read", null).ok(process, "read", Value.vector(found));
    }

    private static void at(
            TestHistory story,
            long process,
            EventType type,
            String function,
            Value value,
            long nanos) {
        story.add(process, type, function, "s", value, EventMetadata.ofTime(nanos));
    }

    private static String sentence(CheckReport report) {
        return ((Verdict.Violated) report.verdict()).counterexample().sentences().getFirst();
    }

    private static CheckReport check(TestHistory story) {
        return check(story.history());
    }

    private static CheckReport check(History history) {
        return FullSetChecker.check(history, false, CheckLimits.standard());
    }
}
