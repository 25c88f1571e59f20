package io.capstan.saga.store;

import io.capstan.client.ReadOptions;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// The rows by which runners know of each other. A runner is listed only while it has sagas, so a
/// cluster without unfinished sagas writes nothing.
public final class RunnerRows {
    private final SagaTable sagas;

    public RunnerRows(SagaTable sagas) {
        this.sagas = sagas;
    }

    /// The listed runners, each with the version of its last sign of life.
    public SortedMap<Long, HybridTime> read(Consistency level) {
        SortedMap<Long, HybridTime> runners = new TreeMap<>();
        for (Row row : scan(SagaKeys.RUNNERS, level))
            runners.merge(
                    SagaKeys.runnerOf(row.key()),
                    row.version(),
                    (one, other) -> one.compareTo(other) > 0 ? one : other);
        return runners;
    }

    /// The ids of a runner's sagas.
    public List<String> leasesOf(long runner) {
        return scan(SagaKeys.leasesOf(runner), Consistency.LINEARIZABLE).stream()
                .map(row -> SagaKeys.idOf(row.key()))
                .toList();
    }

    private List<Row> scan(Bytes prefix, Consistency level) {
        return sagas.call(table -> {
            List<Row> rows = new ArrayList<>();
            table.scan(prefix, prefix.prefixEnd(), ReadOptions.at(level), rows::add);
            return rows;
        });
    }

    /// Does not wait. It is a row of its own, so that it conflicts with no transaction that grants
    /// a lease.
    public CompletionStage<?> beat(long runner, Duration deadline) {
        return sagas.known()
                .<CompletionStage<?>>map(table ->
                        table.withDeadline(deadline).putAsync(SagaKeys.beat(runner), Bytes.EMPTY))
                .orElseGet(() -> CompletableFuture.completedStage(false));
    }

    /// Removes the runner from the list if it has no lease, and returns whether it did.
    public boolean removeIfIdle(long runner) {
        Bytes leases = SagaKeys.leasesOf(runner);
        return sagas.transact((transaction, table) -> {
            if (!transaction.scanPrefix(table, leases).isEmpty()) return false;
            transaction.delete(table, SagaKeys.runner(runner));
            transaction.delete(table, SagaKeys.beat(runner));
            return true;
        });
    }
}
