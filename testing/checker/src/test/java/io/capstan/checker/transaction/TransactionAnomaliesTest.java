package io.capstan.checker.transaction;

import static io.capstan.checker.HistoryText.check;
import static io.capstan.checker.HistoryText.event;
import static io.capstan.checker.HistoryText.operation;
import static io.capstan.checker.history.OperationWorkload.LIST_APPEND;
import static io.capstan.checker.history.OperationWorkload.LONG_FORK;
import static io.capstan.checker.history.OperationWorkload.RW_REGISTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.HistoryText;
import io.capstan.checker.io.OperationFileCheck;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.Anomaly;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionAnomaliesTest {
    @Test
    void eachCycleHasTheNameOfItsEdges() {
        assertThat(names("[:a x 1] [:a y 1]", "[:a x 2] [:a y 2]", "[:r x [1 2]] [:r y [2 1]]"))
                .containsExactly("G0");
        assertThat(names("[:a x 1] [:r y [1]]", "[:a y 1] [:r x [1]]")).containsExactly("G1c");
        assertThat(names("[:a x 1] [:a y 1]", "[:r x [1]] [:r y []]")).containsExactly("G-single");
        assertThat(names("[:r x []] [:a y 1]", "[:r y []] [:a x 1]")).containsExactly("G2-item");
        assertThat(names("[:scan [x] {}] [:a y 1]", "[:scan [y] {}] [:a x 1]"))
                .containsExactly("G2");
        assertThat(names("[:a x 1]", "[:a y 1]", "[:r x [1]] [:r y []]", "[:r x []] [:r y [1]]"))
                .containsExactly("long-fork");
        assertThat(
                        names(
                                "[:a x 1] [:a u 1]",
                                "[:a u 2] [:r y []]",
                                "[:a y 1]",
                                "[:r y [1]] [:r x []]",
                                "[:r u [1 2]]"))
                .containsExactly("G-nonadjacent");
    }

    @Test
    void eachWrongReadHasItsName() {
        assertThat(names("[:r x [1]]")).containsExactly("garbage-read");
        assertThat(names("[:a x 1]", "[:r x [1 1]]")).containsExactly("duplicate-elements");
        assertThat(names("[:a x 1] [:a x 2]", "[:r x [1]]")).containsExactly("G1b");
        assertThat(names("[:a x 1]", "[:a x 2]", "[:r x [1]]", "[:r x [2]]"))
                .containsExactly("incompatible-order");
        assertThat(names("[:r x [1]] [:a x 1]")).containsExactly("future-read");
        assertThat(names("[:a x 1] [:r x []]")).containsExactly("internal");
        assertThat(names("[:r x []] [:a x 1]", "[:r x []] [:a x 2]")).startsWith("lost-update");
    }

    @Test
    void aWriteMayBeReadUnlessItFailed() {
        String rest = ok(1, "[:a x 2]") + ok(1, "[:r x [1 2]]");
        assertThat(
                        check(LIST_APPEND, operation(0, "fail", "txn", "[[:a x 1]]") + rest)
                                .violationNames())
                .containsExactly("G1a", "dirty-update");
        assertThat(check(LIST_APPEND, event(0, "invoke", "txn", "[[:a x 1]]") + rest).verdict())
                .isEqualTo(new Verdict.Valid());
    }

    @Test
    void aStaleReadIsNamedAfterTheOrderThatItBreaks() {
        String writes = ok(0, "[:w x 1]") + ok(0, "[:w x 2]");
        assertThat(check(RW_REGISTER, writes + ok(0, "[:r x 1]")).violationNames())
                .containsExactly("G-single-process");
        assertThat(check(RW_REGISTER, writes + ok(1, "[:r x 1]")).violationNames())
                .containsExactly("G-single-realtime");
    }

    @Test
    void aCycleLeavesOutTheTransactionsInBetween() {
        String history = ok(0, "[:a x 1]") + ok(1, "[:r x [1]]").repeat(20) + ok(2, "[:r x []]");
        assertThat(check(LIST_APPEND, history).violations().getFirst().operations())
                .extracting(Anomaly.Operation::name)
                .containsExactly("T0", "T21");
    }

    @Test
    void readsAloneShowALongFork() {
        assertThat(
                        check(
                                        LONG_FORK,
                                        ok(0, "[:r x 1] [:r y nil]") + ok(1, "[:r y 1] [:r x nil]"))
                                .violationNames())
                .containsExactly("long-fork");
    }

    @Test
    void independentKeysShareNoLists() {
        String history =
                operation(0, "ok", "txn", "[7 [[:a x 1]]]")
                        + "{:process :nemesis}"
                        + operation(0, "ok", "txn", "[8 [[:r x []] [:a x 1]]]");
        assertThat(check(LIST_APPEND, history).verdict()).isEqualTo(new Verdict.Valid());
    }

    @Test
    void jsonNeedsNeitherFunctionNorProcess() {
        String history =
                """
                [{"type": "ok", "value": [["append", 4, 1]]},
                 {"type": "ok", "value": [["scan", [4, 5], {"4": [1]}]]}]
                """;
        assertThat(check(LIST_APPEND, history).verdict()).isEqualTo(new Verdict.Valid());
    }

    @Test
    void aMalformedTransactionIsRefusedWithItsLine() {
        refused(ok(0, "[:a x]"), "line 1", "[function key value]");
        refused(ok(0, "[:pop x 1]"), "line 1", "must be :r");
        refused(ok(0, "[:w x 1]"), "line 2", "rw-register");
        refused(ok(0, "[:r x 1]"), "line 2", "a list or nil");
        refused(ok(0, "[:a x 1]").repeat(2), "line 4", "repeats an earlier write");
        refused(ok(0, "[:scan [x] {y [1]}]"), "line 1", "does not cover");
        refused(event(0, "ok", "txn", "[]") + ok(0, ""), "line 1", "invocation is missing");
        refused(
                event(0, "invoke", "txn", "[[:a x 1]]") + event(0, "ok", "txn", "[[:a x 2]]"),
                "line 2",
                "the writes of its invocation");
    }

    private static void refused(String history, String... words) {
        assertThat(HistoryText.read(LIST_APPEND, history))
                .isInstanceOf(OperationFileCheck.Malformed.class)
                .asString()
                .contains(words);
    }

    private static String ok(int process, String steps) {
        return operation(process, "ok", "txn", "[" + steps + "]");
    }

    /// The anomalies of concurrent transactions.
    private static List<String> names(String... transactions) {
        return check(
                        LIST_APPEND,
                        IntStream.range(0, transactions.length)
                                .mapToObj(i -> event(i, "ok", "txn", "[" + transactions[i] + "]"))
                                .collect(Collectors.joining()))
                .violationNames();
    }
}
