package io.capstan.bench.kv;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Row;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.WaitPolicy;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A transaction that locks one row, the same for all slots, and adds one to it.
///
/// The counter must end between the number of acknowledged increments and the number of those that
/// were not refused.
final class CounterCall implements BenchCall {
    private static final Bytes KEY = Bytes.utf8("bench-counter");

    private final Table table;
    private final TransactionOptions options;
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder notRefused = new LongAdder();

    private CounterCall(Table table, TransactionOptions options) {
        this.table = table;
        this.options = options;
    }

    static CounterCall startingAtZero(Table table, TransactionOptions options) {
        table.put(KEY, Bytes.utf8("0"));
        return new CounterCall(table, options);
    }

    @Override
    public void start(CapstanClient session, Randomness random, Consumer<String> completed) {
        notRefused.increment();
        session.transactAsync(options, this::increment)
                .whenComplete((_, failure) -> {
                    String error = BenchCall.errorOf(failure);
                    if (error.equals(SUCCESS)) acknowledged.increment();
                    else if (!error.equals(UNKNOWN)) notRefused.decrement();
                    completed.accept(error);
                });
    }

    private CompletionStage<Long> increment(Transaction transaction) {
        return transaction
                .lockAsync(table, List.of(KEY), LockMode.EXCLUSIVE, WaitPolicy.WAIT)
                .thenApply(locked -> {
                    long next = countOf(locked.rows().get(KEY)) + 1;
                    transaction.put(table, KEY, Bytes.utf8(Long.toString(next)));
                    return next;
                });
    }

    private static long countOf(@Nullable Row row) {
        return row == null ? 0 : Long.parseLong(row.value().utf8());
    }

    @Override
    public Optional<String> findContradiction() {
        long count = countOf(table.get(KEY, ReadOptions.at(Consistency.LINEARIZABLE)).orElse(null));
        if (count >= acknowledged.sum() && count <= notRefused.sum()) return Optional.empty();
        return Optional.of(
                String.format(
                        Locale.ROOT,
                        "the counter is %d after %d acknowledged increments and %d of unknown"
                                + " outcome",
                        count,
                        acknowledged.sum(),
                        notRefused.sum() - acknowledged.sum()));
    }
}
