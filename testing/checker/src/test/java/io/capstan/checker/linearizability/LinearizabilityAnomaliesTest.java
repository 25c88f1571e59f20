package io.capstan.checker.linearizability;

import static io.capstan.checker.TestHistory.cas;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.TestHistory;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.Value;
import org.junit.jupiter.api.Test;

/// Typical consistency anomalies, and histories that only look like one.
class LinearizabilityAnomaliesTest {
    @Test
    void aReadAfterAnAcknowledgedWriteMustNotBeStale() {
        Counterexample example = violated(register().write(0, 1).write(1, 2).read(2, 2).read(3, 1));
        assertThat(example.operations()).hasSize(3);
        assertThat(example.sentences().getFirst())
                .contains("Process 3's read 1", "process 1's write 2", "acknowledged (event 3)")
                .contains("stale");
    }

    @Test
    void twoReadersMustNotSeeNewThenOld() {
        violated(
                register()
                        .write(0, 1)
                        .invoke(1, "write", Value.of(2))
                        .read(2, 2)
                        .read(3, 1)
                        .ok(1, "write", Value.of(2)));
    }

    @Test
    void oldThenNewDuringAWriteIsFine() {
        valid(
                register()
                        .write(0, 1)
                        .invoke(1, "write", Value.of(2))
                        .read(2, 1)
                        .read(3, 2)
                        .ok(1, "write", Value.of(2)));
    }

    @Test
    void twoCompareAndSetsOfOneValueMustNotBothSucceed() {
        TestHistory story = casRegister().write(0, 1);
        story.invoke(1, "cas", cas(1, 2)).invoke(2, "cas", cas(1, 3));
        story.ok(1, "cas", cas(1, 2)).ok(2, "cas", cas(1, 3));
        assertThat(violated(story).sentences().getFirst()).contains("an update was lost");
    }

    @Test
    void aCompareAndSetThatChangesNothingIsNoLostUpdate() {
        TestHistory story =
                casRegister().write(0, 1).invoke(1, "read", null).invoke(2, "cas", cas(1, 2));
        story.ok(1, "read", Value.of(2)).invoke(3, "cas", cas(1, 1)).ok(3, "cas", cas(1, 1));
        story.ok(2, "cas", cas(1, 2));
        assertThat(violated(story).sentences().getFirst()).doesNotContain("an update was lost");
    }

    @Test
    void aReadOfAnUnwrittenValueIsAViolation() {
        assertThat(violated(register().write(0, 1).read(1, 7)).sentences().getFirst())
                .contains("no operation ever set 7");
    }

    @Test
    void aReadOfAFailedWriteIsAViolation() {
        TestHistory story = register().write(0, 1).invoke(1, "write", Value.of(2));
        story.fail(1, "write", Value.of(2)).read(2, 2);
        assertThat(violated(story).sentences().getFirst())
                .contains("the only operation that set 2");
    }

    @Test
    void aReadOfALaterWriteIsAViolation() {
        assertThat(violated(register().read(0, 5).write(1, 5)).sentences().getFirst())
                .contains("read a future value");
    }

    @Test
    void aCrashedWriteMayTakeEffectLateButIsNotUndone() {
        TestHistory late =
                register()
                        .write(0, 1)
                        .invoke(1, "write", Value.of(2))
                        .info(1, "write", Value.of("timed out"))
                        .read(2, 1)
                        .read(3, 2);
        valid(late);
        violated(late.read(4, 1));
    }

    @Test
    void anOperationWithoutCompletionCountsAsCrashed() {
        valid(register().write(0, 1).invoke(1, "write", Value.of(2)).read(2, 1).read(3, 2));
    }

    @Test
    void aCrashedCompareAndSetTakesEffectOnlyOnItsExpectedValue() {
        TestHistory story =
                casRegister().write(0, 1).invoke(1, "cas", cas(3, 2)).info(1, "cas", null);
        violated(story.read(2, 2));
    }

    @Test
    void aDeletedKeyMustNotComeBack() {
        TestHistory story = TestHistory.of(HistoryWorkload.KV);
        story.invoke(0, "put", pair("a", 1)).ok(0, "put", pair("a", 1));
        story.invoke(0, "delete", Value.of("a")).ok(0, "delete", Value.of("a"));
        story.invoke(1, "get", Value.of("a")).ok(1, "get", pair("a", 1));
        Counterexample example = violated(story);
        assertThat(example.key()).isEqualTo(Value.of("a"));
        assertThat(example.sentences().getFirst()).contains("write nil", "stale");
    }

    @Test
    void keysAreCheckedSeparately() {
        TestHistory story = TestHistory.of(HistoryWorkload.KV);
        story.invoke(0, "write", pair("a", 1)).ok(0, "write", pair("a", 1));
        story.invoke(1, "read", pair("b")).ok(1, "read", pair("b"));
        valid(story);
        story.invoke(1, "read", pair("a")).ok(1, "read", pair("a"));
        assertThat(violated(story).key()).isEqualTo(Value.of("a"));
    }

    private static Value pair(String key, long value) {
        return Value.vector(Value.of(key), Value.of(value));
    }

    private static Value pair(String key) {
        return Value.vector(Value.of(key), Value.nil());
    }

    private static TestHistory register() {
        return TestHistory.of(HistoryWorkload.REGISTER);
    }

    private static TestHistory casRegister() {
        return TestHistory.of(HistoryWorkload.CAS_REGISTER);
    }

    private static void valid(TestHistory story) {
        assertThat(LinearizabilityChecker.check(story.history(), CheckLimits.standard()))
                .isInstanceOf(Verdict.Valid.class);
    }

    private static Counterexample violated(TestHistory story) {
        Verdict verdict = LinearizabilityChecker.check(story.history(), CheckLimits.standard());
        assertThat(verdict).isInstanceOf(Verdict.Violated.class);
        return ((Verdict.Violated) verdict).counterexample();
    }
}
