package io.capstan.checker.siblings;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.TestHistory;
import io.capstan.checker.history.EventMetadata;
import io.capstan.checker.history.EventType;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class SiblingsCheckerTest {
    @Test
    void concurrentValuesAreKeptSideBySide() {
        TestHistory story = story().wrote(0, "x", 1).wrote(1, "x", 2);
        valid(found(story, 2, 1, 2));
        CheckReport report =
                check(found(found(story(), 0).wrote(0, "x", 1).wrote(1, "x", 2), 2, 2));
        assertThat(report.violation()).isEqualTo("lost a sibling");
        List<String> sentences = ((Verdict.Violated) report.verdict()).counterexample().sentences();
        assertThat(sentences.getFirst())
                .contains("process 2 read #{2} from x", "process 0 wrote 1 to x");
    }

    @Test
    void aWriteThatHadSeenAValueReplacesIt() {
        TestHistory story = wroteAfterSeeing(story().wrote(0, "x", 1), 1, 2, 1);
        valid(found(story, 2, 2));
        assertThat(check(found(story, 2, 1, 2)).violation()).isEqualTo("returned a replaced value");
    }

    @Test
    void withoutContextsAWriteReplacesWhatItsProcessRead() {
        valid(found(found(story().wrote(0, "x", 1), 1, 1).wrote(1, "x", 2), 2, 2));
        valid(found(found(story().wrote(0, "x", 1), 1, 1).wrote(1, "x", 2), 2, 1, 2));
    }

    @Test
    void aWriteOfUnknownOutcomeMayReplaceWhatItHadSeen() {
        TestHistory story = story().wrote(0, "x", 1);
        EventMetadata context = new EventMetadata(null, null, false, bag(1));
        story.add(1, EventType.INVOKE, "write", "x", Value.of(2), context);
        valid(found(story, 2, 2));
        valid(found(story().wrote(0, "x", 1).wroteMaybe(1, "x", 2), 2, 1));
    }

    @Test
    void aReplacingValueMustBePresentOrReplacedItself() {
        TestHistory story = mayWrite(wroteAfterSeeing(story(), 0, 1), 1, 2, 1);
        assertThat(check(found(story, 3)).violation()).isEqualTo("lost a sibling");
        valid(found(mayWrite(mayWrite(wroteAfterSeeing(story(), 0, 1), 1, 2, 1), 2, 3, 2), 3, 3));
    }

    @Test
    void aRetriedWriteMayLeaveASecondCopy() {
        for (long[] left : new long[][] {{1, 2}, {2}}) {
            TestHistory story = story();
            story.add(0, EventType.INVOKE, "write", "x", Value.of(1), EventMetadata.none());
            EventMetadata again = new EventMetadata(null, null, false, bag(), true);
            story.add(0, EventType.OK, "write", "x", Value.of(1), again);
            valid(found(wroteAfterSeeing(story, 1, 2, 1), 2, left));
        }
    }

    @Test
    void aValueOfAFailedWriteIsAViolation() {
        CheckReport report = check(found(story().failed(0, "x", 1), 1, 1));
        assertThat(((Verdict.Violated) report.verdict()).counterexample().sentences().getFirst())
                .endsWith("holds 1, but the only write of it, by process 0 (events 0..1), failed.");
    }

    @Test
    void aWriteOfUnknownOutcomeMayExplainDifferentFinalReads() {
        TestHistory story = found(found(story().wrote(0, "x", 1), 1, 1), 2, 1);
        story.wrote(1, "x", 2).wroteMaybe(2, "x", 3);
        assertThat(check(found(found(story, 4, 1, 2), 5, 2)).verdict())
                .isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void allFinalReadsMustFindTheSameValues() {
        TestHistory story = story().wrote(0, "x", 1).wrote(1, "x", 2);
        assertThat(check(found(found(story, 2, 1, 2), 3, 1)).verdict())
                .isInstanceOf(Verdict.Violated.class);
        assertThat(check(found(found(story().wroteMaybe(0, "x", 1), 1, 1), 2)).verdict())
                .isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void aDeletionReplacesWhatItHadSeen() {
        TestHistory story = story().wrote(0, "x", 1);
        story.add(1, EventType.INVOKE, "delete", "x", Value.nil(), EventMetadata.none());
        story.add(
                1,
                EventType.OK,
                "delete",
                "x",
                Value.nil(),
                new EventMetadata(null, null, false, bag(1)));
        valid(found(story, 2));
    }

    private static TestHistory story() {
        return TestHistory.of(HistoryWorkload.SIBLINGS);
    }

    /// An acknowledged write that had seen these values.
    private static TestHistory wroteAfterSeeing(
            TestHistory story, long process, long value, long... seen) {
        return story.wrote(process, "x", value, new EventMetadata(null, null, false, bag(seen)));
    }

    /// A write of unknown outcome that had seen these values.
    private static TestHistory mayWrite(TestHistory story, long process, long value, long... seen) {
        EventMetadata context = new EventMetadata(null, null, false, bag(seen));
        return story.add(process, EventType.INVOKE, "write", "x", Value.of(value), context);
    }

    private static TestHistory found(TestHistory story, long process, long... values) {
        return story.read(process, "x", bag(values), EventMetadata.none());
    }

    private static Value bag(long... values) {
        return new Value.SetValue(
                new LinkedHashSet<>(Arrays.stream(values).mapToObj(Value::of).toList()));
    }

    private static void valid(TestHistory story) {
        assertThat(check(story).verdict()).isInstanceOf(Verdict.Valid.class);
    }

    private static CheckReport check(TestHistory story) {
        return SiblingsChecker.check(story.history(), CheckLimits.standard());
    }
}
