package io.capstan.verify.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.history.EventType;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.random.Randomness;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Isolation;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.judge.RunEvaluator;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs the workloads on a map, with and without defects, and checks the verdicts.
class TransactionCheckTest {
    /// Enough that some accounts cannot pay a whole transfer.
    private static final int TRANSACTIONS = 600;

    private record MapRows(Map<String, String> rows) implements TransactionWorkload.Rows {
        @Override
        public Map<String, String> getAll(List<String> keys) {
            return rows;
        }

        @Override
        public Map<String, String> scanPrefix(String prefix) {
            return rows;
        }

        @Override
        public void lock(String key) {}

        @Override
        public void put(String key, String value) {
            rows.put(key, value);
        }
    }

    /// `defect` changes the rows before the final read.
    private static RunVerdict verdict(
            TransactionWorkload workload, Consumer<Map<String, String>> defect) {
        TransactionHistory history = new TransactionHistory();
        MapRows store = new MapRows(workload.initialRows());
        Randomness random = new Randomness(1);
        for (int i = 0; i <= TRANSACTIONS; i++) {
            boolean isFinal = i == TRANSACTIONS;
            var program = workload.next(random, i % 3 == 0, 0, random::nextLong);
            if (isFinal) {
                defect.accept(store.rows());
                program = workload.readAll(program.group());
            }
            history.add(1, EventType.INVOKE, program.function(), program.argument(), i, isFinal);
            history.add(
                    1, EventType.OK, program.function(), program.body().apply(store), i, isFinal);
        }
        return new TransactionCheck(workload, workload.expectedLevel())
                .check(history, CheckLimits.standard());
    }

    @ParameterizedTest
    @EnumSource(Isolation.class)
    void aSerialRunIsValid(Isolation isolation) {
        assertThat(verdict(new BankWorkload(isolation), _ -> {}).label()).isEqualTo("valid");
        assertThat(verdict(new ListAppendWorkload(isolation), _ -> {}).label()).isEqualTo("valid");
    }

    @ParameterizedTest
    @EnumSource(Isolation.class)
    void aWrongTotalViolatesEveryLevel(Isolation isolation) {
        assertThat(
                        verdict(new BankWorkload(isolation), rows -> rows.put("account0", "5000"))
                                .sentence())
                .contains("is broken: wrong-total");
    }

    @ParameterizedTest
    @EnumSource(Isolation.class)
    void lostCommitsViolateEveryLevel(Isolation isolation) {
        assertThat(verdict(new ListAppendWorkload(isolation), Map::clear))
                .isInstanceOfSatisfying(
                        RunVerdict.Violated.class,
                        violated -> assertThat(violated.cycles()).isNotEmpty());
    }

    @Test
    void tooFewCommitsAreNotValid() {
        RunHistory history = new RunHistory();
        for (var kind : List.of(ClientOperation.Kind.GET, ClientOperation.Kind.PUT)) {
            var operation =
                    new ClientOperation(
                            1,
                            1,
                            kind,
                            "t",
                            "k",
                            Optional.empty(),
                            Optional.empty(),
                            Consistency.LINEARIZABLE,
                            0);
            operation.complete(ClientOperation.Result.OK, Optional.empty(), HybridTime.ZERO, 1);
            history.end(history.begin(operation), "", 1);
        }
        long required = TransactionCheck.requiredCommits(Duration.ofSeconds(60));
        assertThat(
                        RunEvaluator.requireSuccesses(
                                        new RunVerdict.Valid(""), required, history, 2)
                                .label())
                .isEqualTo("unknown");
    }
}
