package io.capstan.checker.set;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.TestHistory;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class FinalSetCheckerTest {
    @Test
    void everyAcknowledgedElementIsInTheLastRead() {
        CheckReport valid = check(story().added(0, 1).added(1, 2).readAll(2, 1, 2));
        assertThat(valid.verdict()).isInstanceOf(Verdict.Valid.class);
        CheckReport lost = check(story().added(0, 1).added(1, 2).readAll(2, 1, 2).readAll(2, 2));
        assertThat(lost.verdict()).isInstanceOf(Verdict.Violated.class);
        assertThat(lost.violation()).isEqualTo("lost elements");
        assertThat(lost.figures().toString()).contains("lost-count 1", "lost [1]", "ok-count 1");
        assertThat(sentence(lost))
                .isEqualTo(
                        "process 0 added 1 (events 0..1), which was acknowledged, but the last"
                                + " read, by process 2 (events 6..7), does not contain it: the"
                                + " element is lost.");
    }

    @Test
    void elementsThatWereNeverAddedAreUnexpected() {
        CheckReport report = check(story().added(0, 1).readAll(2, 1, 7));
        assertThat(report.violation()).isEqualTo("contains unexpected elements");
        assertThat(sentence(report)).contains("contains 7, which no process had tried to add");
    }

    @Test
    void anElementAcknowledgedDuringTheLastReadGivesUnknown() {
        SetHistory adding = story().added(0, 1);
        adding.story.invoke(2, "read", null);
        adding.added(0, 2).story.ok(2, "read", Value.vector(Value.of(1)));
        CheckReport report = check(adding);
        assertThat(((Verdict.Unknown) report.verdict()).reason())
                .startsWith("process 0 added 2 (events 3..4), which was acknowledged only after");
        assertThat(check(adding.readAll(2, 1, 2)).verdict()).isInstanceOf(Verdict.Valid.class);
        assertThat(check(adding.readAll(2, 2)).violation()).isEqualTo("lost elements");
    }

    @Test
    void anElementReadBeforeItsAdditionIsUnexpected() {
        assertThat(check(story().added(0, 1).readAll(2, 1, 2).added(0, 2)).violation())
                .isEqualTo("contains unexpected elements");
    }

    @Test
    void unacknowledgedElementsMayBePresent() {
        SetHistory adding = story();
        adding.story.invoke(0, "add", Value.of(1)).info(0, "add", Value.of(1));
        adding.story.invoke(1, "add", Value.of(2)).fail(1, "add", Value.of(2));
        adding.story.invoke(2, "add", Value.of(3));
        CheckReport report = check(adding.readAll(3, 1, 2, 3));
        assertThat(report.verdict()).isInstanceOf(Verdict.Valid.class);
        assertThat(report.figures().toString()).contains("recovered-count 3", "attempt-count 3");
    }

    @Test
    void aSetThatWasNeverReadIsUnknown() {
        assertThat(check(story().added(0, 1)).verdict()).isInstanceOf(Verdict.Unknown.class);
        assertThat(check(story()).verdict()).isInstanceOf(Verdict.Valid.class);
    }

    private static String sentence(CheckReport report) {
        return ((Verdict.Violated) report.verdict()).counterexample().sentences().getFirst();
    }

    private static CheckReport check(SetHistory adding) {
        return FinalSetChecker.check(adding.story.history(), CheckLimits.standard());
    }

    private static SetHistory story() {
        return new SetHistory(TestHistory.of(HistoryWorkload.SET));
    }

    /// A history of one set.
    record SetHistory(TestHistory story) {
        SetHistory added(long process, long element) {
            story.invoke(process, "add", Value.of(element)).ok(process, "add", Value.of(element));
            return this;
        }

        SetHistory readAll(long process, long... elements) {
            Value[] found = Arrays.stream(elements).mapToObj(Value::of).toArray(Value[]::new);
            story.invoke(process, "read", null).ok(process, "read", Value.vector(found));
            return this;
        }
    }
}
