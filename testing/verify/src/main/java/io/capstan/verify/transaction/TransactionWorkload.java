package io.capstan.verify.transaction;

import io.capstan.checker.history.OperationWorkload;
import io.capstan.checker.history.Value;
import io.capstan.checker.transaction.IsolationLevel;
import io.capstan.core.random.Randomness;
import io.capstan.core.transaction.Isolation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// Generates the transactions of a run. Each uses the keys of one group, which hash to different
/// shards. Implementations are immutable, so all clients can share one.
public interface TransactionWorkload {
    /// The reads and writes of an open transaction on the table under test.
    interface Rows {
        Map<String, String> getAll(List<String> keys);

        Map<String, String> scanPrefix(String prefix);

        void lock(String key);

        void put(String key, String value);

        default void append(String key, String suffix) {
            put(key, getAll(List.of(key)).getOrDefault(key, "") + suffix);
        }

        /// Whether a write may overwrite a change that came after the transaction's read without a
        /// lock.
        default boolean canLoseUpdatesAt(Isolation isolation) {
            return false;
        }
    }

    /// One transaction. `function` and `argument` are its invocation in the history. `body` may run
    /// several times, and returns the value of its completion.
    record Program(
            String group,
            boolean isReadOnly,
            String function,
            Value argument,
            Function<Rows, Value> body) {}

    static Optional<TransactionWorkload> named(String label, Isolation isolation) {
        return Stream.<TransactionWorkload>of(
                        new BankWorkload(isolation), new ListAppendWorkload(isolation))
                .filter(each -> each.kind().label().equals(label))
                .findFirst();
    }

    OperationWorkload kind();

    Isolation isolation();

    /// The level that the history must satisfy.
    IsolationLevel expectedLevel();

    Map<String, String> initialRows();

    /// `nanos`: the run's time. `unique`: gives numbers that no other transaction gets.
    Program next(Randomness random, boolean readOnly, long nanos, LongSupplier unique);

    Program readAll(String group);
}
