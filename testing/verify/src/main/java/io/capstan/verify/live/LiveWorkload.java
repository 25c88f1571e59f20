package io.capstan.verify.live;

import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.RunHistory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/// What the clients of one run do, and how their observations are judged.
public abstract sealed class LiveWorkload permits SingleKeyLoad, TransactionLoad {
    /// What all clients of a run share. Once `stop` is open, no new operation begins.
    record RunContext(Table table, long seed, OperationRecorder recorder, CountDownLatch stop) {}

    /// Stores the rows that must exist before the run.
    void prepare(CapstanClient client, Table table) {}

    abstract WorkloadClient client(int number, ClientSessions sessions, RunContext run);

    abstract RunVerdict check(RunHistory history, CheckLimits limits);

    /// The same workload, judged by what the table guarantees; empty if it is judged so already.
    Optional<LiveWorkload> withoutClaim() {
        return Optional.empty();
    }

    /// With fewer successful reads or writes during the faults, the run has tested too little.
    abstract long requiredSuccesses(Duration duration);

    public abstract String label();

    /// The guarantee that is checked, for the report.
    public abstract String claim();

    /// The history for `capstan check`, after the run.
    public abstract void events(RunHistory history, Consumer<HistoryEvent> sink);
}
