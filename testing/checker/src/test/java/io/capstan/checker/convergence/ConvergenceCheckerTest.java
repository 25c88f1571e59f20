package io.capstan.checker.convergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.TestHistory;
import io.capstan.checker.history.EventMetadata;
import io.capstan.checker.history.EventType;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ConvergenceCheckerTest {
    private static final EventMetadata LAST = new EventMetadata(null, null, true, null);

    @Test
    void allFinalReadsMustAgree() {
        TestHistory story =
                story().wrote(0, "x", 1).wrote(1, "x", 2).found(2, "x", 1).found(3, "x", 2);
        assertThat(check(story).violation()).isEqualTo("did not converge");
        valid(story.found(2, "x", 2));
    }

    @Test
    void ifAnyReadIsMarkedFinalOnlyMarkedReadsCount() {
        TestHistory story = story().wrote(0, "x", 1).found(2, "x", 1, LAST);
        valid(story.wrote(1, "x", 2).found(3, "x", 1, LAST).found(4, "x", 2));
        assertThat(check(story.found(5, "x", 2, LAST)).violation()).isEqualTo("did not converge");
    }

    @Test
    void aFinalValueMustHaveBeenWritten() {
        assertThat(check(story().wrote(0, "x", 1).found(1, "x", 7)).violation())
                .isEqualTo("returned a value that had not been written");
        assertThat(check(story().failed(0, "x", 1).found(1, "x", 1)).violation())
                .isEqualTo("returned a value that had not been written");
    }

    @Test
    void afterAnAcknowledgedWriteTheKeyIsNotEmpty() {
        assertThat(check(story().wrote(0, "x", 1).foundNothing(1, "x")).violation())
                .isEqualTo("lost an acknowledged write");
        valid(story().wrote(0, "x", 1).deleted(0, "x", EventMetadata.none()).foundNothing(1, "x"));
        valid(story().wroteMaybe(0, "x", 1).foundNothing(1, "x"));
    }

    @Test
    void theLastWriterWinsByItsVersion() {
        TestHistory story =
                story().wrote(0, "x", 1, EventMetadata.ofVersion(9))
                        .wrote(0, "x", 2, EventMetadata.ofVersion(3));
        valid(story.found(1, "x", 1, EventMetadata.ofVersion(9)));
        assertThat(check(story.found(1, "x", 2, EventMetadata.ofVersion(3))).violation())
                .isEqualTo("lost an acknowledged write");
    }

    @Test
    void withoutVersionsAWriteIsNewerOnlyBeyondTheClockError() {
        TestHistory story = story();
        write(story, 1, 0, 10);
        write(story, 2, 100, 110);
        story.found(1, "x", 1);
        valid(story);
        assertThat(check(story, OptionalLong.of(90)).verdict()).isInstanceOf(Verdict.Valid.class);
        assertThat(check(story, OptionalLong.of(89)).violation())
                .isEqualTo("lost an acknowledged write");
    }

    @Test
    void aWriteOfUnknownOutcomeMayTakeEffectBetweenUnmarkedReads() {
        TestHistory story = story().wrote(0, "x", 1).wroteMaybe(1, "x", 2);
        assertThat(check(story.found(2, "x", 1).found(3, "x", 2)).verdict())
                .isInstanceOf(Verdict.Unknown.class);
        assertThat(check(story.found(2, "x", 1, LAST).found(3, "x", 2, LAST)).verdict())
                .isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void withoutFinalReadsTheVerdictIsUnknown() {
        assertThat(check(story().wrote(0, "x", 1)).verdict()).isInstanceOf(Verdict.Unknown.class);
        valid(story());
    }

    private static void write(TestHistory story, long value, long begin, long end) {
        story.add(0, EventType.INVOKE, "write", "x", Value.of(value), EventMetadata.ofTime(begin));
        story.add(0, EventType.OK, "write", "x", Value.of(value), EventMetadata.ofTime(end));
    }

    private static TestHistory story() {
        return TestHistory.of(HistoryWorkload.CONVERGENCE);
    }

    private static void valid(TestHistory story) {
        assertThat(check(story).verdict()).isInstanceOf(Verdict.Valid.class);
    }

    private static CheckReport check(TestHistory story) {
        return check(story, OptionalLong.empty());
    }

    private static CheckReport check(TestHistory story, OptionalLong clockErrorNanos) {
        return ConvergenceChecker.check(story.history(), clockErrorNanos, CheckLimits.standard());
    }
}
