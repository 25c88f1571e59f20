package io.capstan.verify.live;

import io.capstan.core.id.TableId;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.verify.plan.RunSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// Checks a cluster after its faults: it must serve every client again, all replicas must hold the
/// same rows, and every key must be readable, so that the final values can be checked.
final class RecoveryCheck {
    private final RunSettings settings;
    private final LiveCluster cluster;
    private final TableId table;
    private final OperationRecorder recorder;
    private final Consumer<String> progress;
    private long healedNanos;
    private long servedNanos;

    RecoveryCheck(
            RunSettings settings,
            LiveCluster cluster,
            TableId table,
            OperationRecorder recorder,
            Consumer<String> progress) {
        this.settings = settings;
        this.cluster = cluster;
        this.table = table;
        this.recorder = recorder;
        this.progress = progress;
    }

    /// Heals the cluster; returns the violation if it does not recover in time.
    Optional<RunVerdict> check(ExecutorService workers, List<WorkloadClient> clients)
            throws InterruptedException {
        Optional<RunVerdict> finding = checkService(workers, clients);
        if (finding.isEmpty()) finding = checkReplicas();
        return finding.isEmpty() ? checkKeys(workers, clients) : finding;
    }

    /// When all faults had ended and all nodes were running; 0 if that never happened.
    long healedNanos() {
        return healedNanos;
    }

    /// When every client had been served again or had run out of time.
    long servedNanos() {
        return servedNanos;
    }

    /// Ends all faults; then each client must be served in time. Returns the violation if one is
    /// not.
    private Optional<RunVerdict> checkService(ExecutorService workers, List<WorkloadClient> clients)
            throws InterruptedException {
        progress.accept("healing: restoring all links, starting all nodes");
        cluster.proxies().healAll();
        for (int n = 1; n <= cluster.size(); n++) revive(n);
        try {
            for (int n = 1; n <= cluster.size(); n++) cluster.node(n).awaitReady();
        } catch (LiveRunException e) {
            return Optional.of(broken(String.valueOf(e.getMessage())));
        }
        healedNanos = recorder.now();
        List<Future<Boolean>> served = new ArrayList<>();
        for (WorkloadClient client : clients)
            served.add(workers.submit(() -> client.isServedWithin(settings.recoveryTimeout())));
        List<Integer> left = new ArrayList<>();
        for (int i = 0; i < served.size(); i++) if (!answer(served.get(i))) left.add(i + 1);
        servedNanos = recorder.now();
        return left.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        broken(
                                "clients "
                                        + left
                                        + " had no successful write within "
                                        + settings.recoveryTimeout().toSeconds()
                                        + " s after all links were healed and all nodes were up."));
    }

    private void revive(int node) {
        NodeProcess process = cluster.node(node);
        if (process.isStopped()) process.resume();
        if (!process.isAlive()) cluster.start(node, NodeClocks.ACCURATE);
    }

    private static <T> T answer(Future<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new LiveRunException("the run failed: " + e.getCause(), e);
        }
    }

    private static RunVerdict broken(String story) {
        return new RunVerdict.Violated(
                "liveness", List.of(story.lines().toArray(String[]::new)), Optional.empty());
    }

    /// All replicas must hold the same rows in time. Returns the violation if they do not.
    private Optional<RunVerdict> checkReplicas() throws InterruptedException {
        progress.accept("comparing replicas");
        Optional<String> difference =
                new ReplicaEquality(cluster.addresses(), table).await(settings.recoveryTimeout());
        recorder.markQuiescent();
        return difference.map(story ->
                new RunVerdict.Violated("convergence", story.lines().toList(), Optional.empty()));
    }

    /// Reads every key once more. Returns the violation if a key cannot be read, because its final
    /// value could not be checked.
    private Optional<RunVerdict> checkKeys(ExecutorService workers, List<WorkloadClient> clients)
            throws InterruptedException {
        List<String> keys = recorder.chronicle().keys();
        progress.accept("reading " + keys.size() + " keys");
        List<Future<Optional<String>>> work = new ArrayList<>();
        for (int i = 0; i < clients.size(); i++) {
            WorkloadClient client = clients.get(i);
            List<String> part = new ArrayList<>();
            for (int k = i; k < keys.size(); k += clients.size()) part.add(keys.get(k));
            work.add(
                    workers.submit(
                            () -> client.findUnreadableKey(part, settings.recoveryTimeout())));
        }
        List<String> unread = new ArrayList<>();
        for (Future<Optional<String>> each : work) answer(each).ifPresent(unread::add);
        return unread.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        broken(
                                "keys "
                                        + unread
                                        + " could not be read within "
                                        + settings.recoveryTimeout().toSeconds()
                                        + " s after all replicas held the same rows."));
    }
}
