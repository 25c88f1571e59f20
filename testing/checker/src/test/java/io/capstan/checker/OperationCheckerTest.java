package io.capstan.checker;

import static io.capstan.checker.HistoryText.check;
import static io.capstan.checker.HistoryText.operation;
import static io.capstan.checker.history.OperationWorkload.BANK;
import static io.capstan.checker.history.OperationWorkload.COUNTER;
import static io.capstan.checker.history.OperationWorkload.MUTEX;
import static io.capstan.checker.history.OperationWorkload.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.counter.CounterChecker;
import io.capstan.checker.counter.CounterGuarantee;
import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.OperationWorkload;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.AnomalyReport;
import java.util.List;
import org.junit.jupiter.api.Test;

class OperationCheckerTest {
    @Test
    void anEmptyHistoryIsUnknown() {
        for (OperationWorkload workload : OperationWorkload.values()) {
            assertThat(check(workload, "{:process :nemesis}").verdict())
                    .isInstanceOf(Verdict.Unknown.class);
        }
    }

    @Test
    void readsOfABankMustAgreeOnTheTotal() {
        String first = ok("read", "{0 7, 1 3}");
        assertThat(check(BANK, first + ok("read", "[4 6]")).verdict())
                .isEqualTo(new Verdict.Valid());
        assertThat(check(BANK, first + ok("read", "{0 -1, 1 nil}")).violationNames())
                .containsExactly("wrong-total", "nil-balance", "negative-value");
    }

    @Test
    void aFinalReadIncludesAnAdditionWhollyOrNotAtAll() throws MalformedHistoryException {
        String before =
                ok("add", 5)
                        + ok("read", 0)
                        + operation(1, "info", "add", -3)
                        + operation(2, "fail", "add", 1);
        for (int found = 1; found <= 6; found++) {
            AnomalyReport report =
                    CounterChecker.check(
                            HistoryText.operations(COUNTER, before + ok("read", found)),
                            0,
                            CounterGuarantee.EVENTUAL,
                            CheckLimits.standard());
            assertThat(report.verdict())
                    .isInstanceOf(
                            found == 2 || found == 5
                                    ? Verdict.Valid.class
                                    : Verdict.Violated.class);
        }
    }

    @Test
    void anElementIsLostOnlyIfNothingElseExplainsItsAbsence() {
        String enqueue = ok("enqueue", 1);
        String drain = ok("drain", "[]");
        assertThat(check(QUEUE, enqueue + drain).violationNames()).containsExactly("lost");
        assertThat(check(QUEUE, enqueue).verdict()).isInstanceOf(Verdict.Unknown.class);
        assertThat(check(QUEUE, enqueue + operation(1, "info", "dequeue", "nil") + drain).verdict())
                .isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void atLeastOnceAllowsDuplicatesAndAnyOrderButNoInventedElement() {
        String enqueues = ok("enqueue", 1) + ok("enqueue", 2);
        assertThat(check(QUEUE, enqueues + ok("drain", "[1 2 1]")).allowedNames())
                .containsExactly("duplicated");
        assertThat(check(QUEUE, enqueues + ok("drain", "[2 1]")).allowedNames())
                .containsExactly("reordered");
        assertThat(check(QUEUE, enqueues + ok("drain", "[1 2 3]")).violationNames())
                .containsExactly("unexpected");
    }

    @Test
    void eachIndependentKeyIsALockOfItsOwn() {
        String both = ok("acquire", "[:a nil]") + ok("acquire", "[:b nil]");
        assertThat(check(MUTEX, both).verdict()).isEqualTo(new Verdict.Valid());
        assertThat(check(MUTEX, both + ok("acquire", "[:b nil]")).verdict())
                .asString()
                .contains("already-held", "The key is :b.");
    }

    @Test
    void aWrongFunctionOrValueIsRefusedWithItsLine() {
        for (OperationWorkload workload : List.of(BANK, COUNTER, QUEUE, MUTEX)) {
            assertThat(HistoryText.read(workload, ok("jump", 1)))
                    .asString()
                    .contains("line 1", "no function :jump");
        }
        assertThat(HistoryText.read(BANK, ok("read", 1))).asString().contains("line 2", "a map");
        assertThat(HistoryText.read(COUNTER, ok("add", Long.MAX_VALUE).repeat(2)))
                .asString()
                .contains("line 3", "64 bits");
    }

    private static String ok(String function, Object value) {
        return operation(0, "ok", function, value);
    }
}
