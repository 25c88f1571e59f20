package io.capstan.checker.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.TestHistory;
import io.capstan.checker.history.EventMetadata;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The four session guarantees, with and without versions.
class SessionCheckerTest {
    @Test
    void aSessionReadsWhatItWrote() {
        violated("read your writes", story().wrote(0, "x", 1).foundNothing(0, "x"));
        violated("read your writes", story().wrote(0, "x", 1).wrote(0, "x", 2).found(0, "x", 1));
        valid(story().wrote(0, "x", 1).foundNothing(1, "x").found(0, "x", 1));
    }

    @Test
    void aSessionNeverReadsBackwards() {
        violated("monotonic reads", story().wrote(0, "x", 1).found(1, "x", 1).foundNothing(1, "x"));
        violated(
                "monotonic reads",
                story().wrote(0, "x", 1)
                        .wrote(0, "x", 2)
                        .found(1, "x", 2)
                        .found(1, "x", 1)
                        .found(2, "x", 2));
        valid(story().wrote(0, "x", 1).wrote(0, "x", 2).found(1, "x", 1).found(1, "x", 2));
    }

    @Test
    void aWriteAfterAReadIsNewerThanTheValueRead() {
        TestHistory story = story().wrote(0, "x", 1).found(1, "x", 1).wrote(1, "x", 2);
        valid(story.found(2, "x", 1).found(2, "x", 2));
        violated("monotonic reads", story.found(2, "x", 1));
    }

    @Test
    void allSessionsSeeTheWritesInOneOrder() {
        TestHistory story = story().wrote(0, "x", 1).wrote(1, "x", 2);
        valid(story.found(2, "x", 2).found(2, "x", 1));
        Verdict.Violated verdict =
                violated("monotonic reads", story.found(3, "x", 1).found(3, "x", 2));
        assertThat(verdict.counterexample().sentences())
                .anyMatch(
                        line -> line.contains("1 is older than 2") || line.contains("2 is older"));
    }

    @Test
    void versionsDecideWhichValueIsOlder() {
        TestHistory story = story().wrote(0, "x", 1, at(10)).wrote(1, "x", 2, at(20));
        valid(story.found(2, "x", 2, at(20)));
        violated("monotonic reads", story.found(2, "x", 1, at(10)));
        violated("read your writes", story().wrote(0, "x", 1, at(10)).foundNothing(0, "x"));
        violated("monotonic writes", story().wrote(0, "x", 1, at(10)).wrote(0, "x", 2, at(9)));
        violated(
                "writes follow reads",
                story().wrote(0, "x", 1, at(10)).found(1, "x", 1, at(10)).wrote(1, "x", 2, at(9)));
    }

    @Test
    void anOldValueWithANewVersionIsStillOld() {
        TestHistory story = story().wrote(0, "x", 1, at(10)).wrote(0, "x", 2, at(20));
        Verdict.Violated verdict = violated("read your writes", story.found(0, "x", 1, at(20)));
        assertThat(verdict.counterexample().sentences().getFirst())
                .contains("read 1 from x (events 4..5), version 10 when it was written, although");
    }

    @Test
    void emptyReadsOfDeletedKeysAreCheckedOnlyWithVersions() {
        TestHistory story = story().wrote(0, "x", 1).deleted(1, "x", EventMetadata.none());
        CheckReport report = check(story.foundNothing(0, "x"));
        assertThat(report.verdict()).isInstanceOf(Verdict.Valid.class);
        assertThat(report.figures().toString()).contains("unjudged-reads 1");
        violated(
                "read your writes",
                story().deleted(1, "x", at(5))
                        .wrote(0, "x", 1, at(10))
                        .read(0, "x", io.capstan.checker.history.Value.nil(), at(5)));
    }

    @Test
    void aWriteOfUnknownOutcomeCountsOnceItIsRead() {
        valid(story().wroteMaybe(0, "x", 1).foundNothing(0, "x"));
        violated(
                "monotonic reads",
                story().wroteMaybe(0, "x", 1).found(1, "x", 1).foundNothing(1, "x"));
    }

    @Test
    void aReadOfAnUnwrittenValueIsAViolation() {
        assertThat(check(story().failed(0, "x", 1).found(1, "x", 1)).violation())
                .isEqualTo("returned a value that had not been written");
        assertThat(check(story().found(1, "x", 1)).violation())
                .isEqualTo("returned a value that had not been written");
    }

    @Test
    void aReadOfALaterWriteIsAViolation() {
        CheckReport report = check(story().found(1, "x", 1).wrote(0, "x", 1));
        assertThat(report.violation()).isEqualTo("returned a value that had not been written");
        assertThat(sentences(report).getFirst())
                .isEqualTo(
                        "process 1 read 1 from x (events 0..1), but process 0 began to write it"
                                + " only later (events 2..3).");
    }

    @Test
    void anEmptyReadBeforeTheFirstDeletionIsAViolation() {
        TestHistory story = story().wrote(0, "x", 1).foundNothing(0, "x");
        violated("read your writes", story.deleted(1, "x", EventMetadata.none()));
    }

    @Test
    void keysAreCheckedSeparately() {
        valid(story().wrote(0, "x", 1).wrote(0, "y", 2).found(1, "y", 2).foundNothing(1, "x"));
    }

    @Test
    void onlyTheChosenGuaranteesAreChecked() {
        TestHistory story =
                story().wrote(0, "x", 1).wrote(0, "x", 2).found(1, "x", 2).found(1, "x", 1);
        EnumSet<SessionGuarantee> others =
                EnumSet.of(SessionGuarantee.READ_YOUR_WRITES, SessionGuarantee.WRITES_FOLLOW_READS);
        assertThat(SessionChecker.check(story.history(), others, CheckLimits.standard()).verdict())
                .isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void theExplanationNamesTheProcessAndItsOperations() {
        Verdict.Violated verdict =
                violated(
                        "read your writes",
                        story().wrote(0, "x", 1).wrote(0, "x", 2).found(0, "x", 1));
        List<String> sentences = verdict.counterexample().sentences();
        assertThat(sentences.getFirst())
                .isEqualTo(
                        "process 0 read 1 from x (events 4..5), although it wrote 2 to x before"
                                + " (events 2..3), and 1 is older than 2. That breaks read your"
                                + " writes.");
        assertThat(sentences.get(1))
                .isEqualTo(
                        "1 is older than 2: process 0 wrote 1 to x (events 0..1) and then wrote 2"
                                + " to x (events 2..3; monotonic writes).");
        assertThat(verdict.counterexample().operations()).hasSize(3);
    }

    private static EventMetadata at(long version) {
        return EventMetadata.ofVersion(version);
    }

    private static TestHistory story() {
        return TestHistory.of(HistoryWorkload.SESSIONS);
    }

    private static CheckReport check(TestHistory story) {
        return SessionChecker.check(story.history(), CheckLimits.standard());
    }

    private static List<String> sentences(CheckReport report) {
        return ((Verdict.Violated) report.verdict()).counterexample().sentences();
    }

    private static void valid(TestHistory story) {
        assertThat(check(story).verdict()).isInstanceOf(Verdict.Valid.class);
    }

    private static Verdict.Violated violated(String guarantee, TestHistory story) {
        CheckReport report = check(story);
        assertThat(report.verdict()).isInstanceOf(Verdict.Violated.class);
        assertThat(report.violation()).isEqualTo("breaks " + guarantee);
        return (Verdict.Violated) report.verdict();
    }
}
