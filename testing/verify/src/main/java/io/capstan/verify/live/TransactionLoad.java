package io.capstan.verify.live;

import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.transaction.Isolation;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.transaction.TransactionCheck;
import io.capstan.verify.transaction.TransactionHistory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Transactions over several shards, judged by an isolation level. It holds the history of one run.
public final class TransactionLoad extends LiveWorkload {
    private final TransactionCheck check;
    private final TransactionHistory transactions = new TransactionHistory();
    private final AtomicLong elements = new AtomicLong();

    private final Optional<WireTable> sqlTable;

    /// Without `sqlTable`, the Java client runs the transactions.
    public TransactionLoad(TransactionCheck check, Optional<WireTable> sqlTable) {
        this.sqlTable = sqlTable;
        this.check = check;
    }

    @Override
    public Optional<WireTable> wireTable() {
        return sqlTable;
    }

    /// Commit wait puts the rows into the first snapshot of every other client.
    @Override
    void prepare(CapstanClient client, Table table) {
        if (sqlTable.isPresent()) {
            sqlTable.get().insert(check.workload().initialRows());
            return;
        }
        try (Transaction transaction = client.begin(TransactionOptions.DEFAULT.withCommitWait())) {
            check.workload().initialRows().forEach(new TransactionRows(transaction, table)::put);
            transaction.commit();
        }
    }

    @Override
    WorkloadClient client(int number, List<List<Integer>> stations, RunContext run) {
        Isolation isolation = check.workload().isolation();
        TransactionRunner runner =
                sqlTable.isPresent()
                        ? new TransactionRunner.Sql(
                                new WireConnection(
                                        sqlTable.get(),
                                        sqlTable.get().card().modes().getFirst(),
                                        stations,
                                        run.recorder(),
                                        ClientSessions.DEADLINE),
                                isolation)
                        : new TransactionRunner.Native(
                                run.sessions(stations), run.table(), isolation);
        return new TransactionLoop(
                number, runner, run, check.workload(), transactions, elements::incrementAndGet);
    }

    @Override
    RunVerdict check(RunHistory history, CheckLimits limits) {
        return check.check(transactions, limits);
    }

    @Override
    long requiredSuccesses(Duration duration) {
        return TransactionCheck.requiredCommits(duration);
    }

    @Override
    public String label() {
        return check.workload().kind().label();
    }

    @Override
    public String claim() {
        return check.level().label();
    }

    public String checkOptions() {
        return check.checkOptions();
    }

    @Override
    public void events(RunHistory history, Consumer<HistoryEvent> sink) {
        transactions.events().forEach(sink);
    }
}
