package io.capstan.checker.causal;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.TestHistory;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.linearizability.Cancellation;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Each forbidden pattern, and similar histories that are valid.
class CausalCheckerTest {
    @Test
    void aReadMustFindWhatItsSessionAlreadyDependsOn() {
        TestHistory story =
                story().wrote(0, "x", 1).found(1, "x", 1).wrote(1, "y", 2).found(2, "y", 2);
        List<String> sentences = violated(CausalModel.CC, story.foundNothing(2, "x"));
        assertThat(sentences.getFirst())
                .isEqualTo(
                        "process 2 read nil from x (events 8..9), the initial value, although"
                                + " process 0 wrote 1 to x (events 0..1) causally before that read."
                                + " The causal chain:");
        assertThat(sentences)
                .contains(
                        "  process 1 read 1 from x (events 2..3), then wrote 2 to y (events 4..5)");
    }

    @Test
    void aReplacedValueIsNotReadAgain() {
        TestHistory story =
                story().wrote(0, "x", 1)
                        .wrote(0, "x", 2)
                        .wrote(0, "y", 3)
                        .found(1, "y", 3)
                        .found(1, "x", 1);
        assertThat(violated(CausalModel.CC, story).getFirst())
                .contains("process 1 read 1 from x", "process 0 wrote 2 to x");
    }

    @Test
    void concurrentWritesMayBeSeenInAnyOrderUnlessAllMustConverge() {
        TestHistory story =
                story().wrote(0, "x", 1).wrote(1, "x", 2).found(0, "x", 2).found(1, "x", 1);
        valid(CausalModel.CC, story);
        valid(CausalModel.CM, story);
        assertThat(violated(CausalModel.CCV, story).getFirst()).startsWith("No single order");
    }

    @Test
    void causalMemoryNeedsOneOrderForAllReadsOfASession() {
        TestHistory story =
                story().wrote(0, "x", 1)
                        .wrote(1, "x", 2)
                        .found(2, "x", 1)
                        .found(2, "x", 2)
                        .found(2, "x", 1);
        valid(CausalModel.CC, story);
        violated(CausalModel.CM, story);
    }

    @Test
    void aReadOfALaterWriteIsAViolation() {
        TestHistory story =
                story().found(0, "x", 2).wrote(0, "y", 1).found(1, "y", 1).wrote(1, "x", 2);
        assertThat(violated(CausalModel.CC, story).getFirst())
                .contains("process 1 began to write it only later (events 6..7)");
    }

    @Test
    void aReadOfAFailedWriteIsAViolation() {
        assertThat(violated(CausalModel.CC, story().failed(0, "x", 1).found(1, "x", 1)).getFirst())
                .contains("the only write of it, by process 0 (events 0..1), failed");
    }

    @Test
    void aSessionNeedNotReadItsOwnWriteOfUnknownOutcome() {
        valid(CausalModel.CC, story().wroteMaybe(0, "x", 1).foundNothing(0, "x").found(1, "x", 1));
        violated(
                CausalModel.CC,
                story().wrote(0, "y", 2)
                        .wroteMaybe(0, "x", 1)
                        .found(1, "x", 1)
                        .foundNothing(1, "y"));
    }

    @Test
    void writingOneValueTwiceGivesUnknown() {
        TestHistory story = story().wrote(0, "x", 1).wrote(1, "x", 1).foundNothing(0, "x");
        Verdict verdict =
                CausalChecker.check(story.history(), CausalModel.CC, CheckLimits.standard())
                        .verdict();
        assertThat(verdict).isInstanceOf(Verdict.Unknown.class);
        assertThat(((Verdict.Unknown) verdict).reason())
                .contains("value 1 is written twice to key x");
    }

    @Test
    void reachingALimitGivesUnknown() {
        TestHistory story = story().wrote(0, "x", 1).found(1, "x", 1);
        assertThat(check(CausalModel.CC, story, new CheckLimits(1, 3, Cancellation.never())))
                .isInstanceOf(Verdict.Unknown.class);
        assertThat(check(CausalModel.CC, story, new CheckLimits(1, 1 << 20, () -> true)))
                .isInstanceOf(Verdict.Unknown.class);
        assertThat(check(CausalModel.CM, story, new CheckLimits(1, 1 << 20, Cancellation.never())))
                .isInstanceOf(Verdict.Unknown.class);
    }

    private static TestHistory story() {
        return TestHistory.of(HistoryWorkload.CAUSAL);
    }

    private static Verdict check(CausalModel model, TestHistory story, CheckLimits limits) {
        return CausalChecker.check(story.history(), model, limits).verdict();
    }

    private static void valid(CausalModel model, TestHistory story) {
        assertThat(check(model, story, CheckLimits.standard())).isInstanceOf(Verdict.Valid.class);
    }

    private static List<String> violated(CausalModel model, TestHistory story) {
        Verdict verdict = check(model, story, CheckLimits.standard());
        assertThat(verdict).isInstanceOf(Verdict.Violated.class);
        return ((Verdict.Violated) verdict).counterexample().sentences();
    }
}
