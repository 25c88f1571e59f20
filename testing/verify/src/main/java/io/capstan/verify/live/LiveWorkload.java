package io.capstan.verify.live;

import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.plan.RunSettings;
import io.capstan.verify.record.FaultInterval;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/// What the clients of one run do, and how their observations are judged.
public abstract sealed class LiveWorkload permits SingleKeyLoad, TransactionLoad, CardLoad {
    /// What all clients of a run share. Once `stop` is open, no new operation begins.
    record RunContext(
            LiveCluster cluster,
            Table table,
            long seed,
            OperationRecorder recorder,
            CountDownLatch stop) {
        ClientSessions sessions(List<List<Integer>> stations) {
            return new ClientSessions(
                    stations.stream()
                            .map(nodes -> nodes.stream().map(cluster::address).toList())
                            .toList());
        }
    }

    /// The table, if the clients use the protocol of another database.
    public Optional<WireTable> wireTable() {
        return Optional.empty();
    }

    /// Injects the workload's own faults, after the random ones have ended.
    void afterFaults(RunContext run, RunSettings settings, Consumer<FaultInterval> faults)
            throws InterruptedException {}

    /// Stores the rows that must exist before the run.
    void prepare(CapstanClient client, Table table) {}

    /// `stations`: lists of nodes, used in turn; within one list the client stays with a node that
    /// serves it.
    abstract WorkloadClient client(int number, List<List<Integer>> stations, RunContext run);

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
