package io.capstan.serving.job;

import io.capstan.client.net.ClientRuntime;
import io.capstan.client.net.job.JobCall;
import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.StandingWork;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.node.control.JobLeases;
import io.capstan.node.control.StandingLease;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.serving.cluster.BackgroundJobs;
import io.capstan.serving.cluster.JobLoop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Requests a `BackgroundJob` for each standing job whose lease this node has. It looks only at the
/// node's copy of the catalog, so without jobs it makes no request.
///
/// Invariant: at one node, two runs of a job's name never overlap.
public final class StandingJobService {
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final long MEASUREMENT_PAUSE_NANOS = 10_000_000_000L;

    private record ClientLoop(ClientRuntime runtime, Consumer<Throwable> onDefect)
            implements JobLoop {
        @Override
        public long monotonicNanos() {
            return runtime.monotonicNanos();
        }

        @Override
        public Runnable schedule(Duration delay, Runnable task) {
            return runtime.schedule(delay, task);
        }

        @Override
        public void reportDefect(Throwable defect) {
            onDefect.accept(defect);
        }
    }

    private final JobNode node;
    private final BackgroundJobs jobs;
    private final JobLeases leases;
    private final Consumer<Throwable> onDefect;
    private final Map<String, StandingWork> kinds = new TreeMap<>();
    private final Map<Bytes, FencedRun> runs = new TreeMap<>();
    private volatile List<StandingLease> known = List.of();
    private volatile long nextMeasurementNanos = Long.MIN_VALUE;
    private boolean isStopped;

    /// The node's client must run on the host's loop.
    public StandingJobService(
            JobNode node,
            JobLeases leases,
            List<StandingWork> works,
            Consumer<Throwable> onDefect) {
        this.node = node;
        this.leases = leases;
        this.onDefect = onDefect;
        jobs = new BackgroundJobs(new ClientLoop(node.client().runtime(), onDefect), leases);
        works.forEach(work -> kinds.put(work.kind(), work));
    }

    public void start() {
        node.client()
                .runtime()
                .execute(() -> {
                    leases.takeStandingJobs();
                    supervise();
                });
    }

    private synchronized void supervise() {
        if (isStopped) return;
        var _ = node.client().runtime().schedule(INTERVAL, this::supervise);
        known = leases.standing();
        runs.values().removeIf(FencedRun::hasEnded);
        Map<Bytes, StandingJob> mine = new TreeMap<>();
        for (StandingLease lease : known) {
            StandingWork work = kinds.get(lease.job().kind());
            if (work == null || lease.isPaused()) continue;
            work.observe(lease.job());
            if (!lease.isMine()) continue;
            mine.put(lease.job().key(), lease.job());
            runs.computeIfAbsent(lease.job().key(), _ -> request(work, lease));
        }
        runs.forEach((key, run) -> run.follow(Optional.ofNullable(mine.get(key))));
        if (node.client().runtime().monotonicNanos() >= nextMeasurementNanos) measureHolds();
    }

    private void measureHolds() {
        List<HeldBytes> due =
                known.stream()
                        .filter(StandingLease::isMine)
                        .map(lease -> new HeldBytes(node.client(), lease.job()))
                        .filter(HeldBytes::isDue)
                        .toList();
        if (due.isEmpty()) return;
        nextMeasurementNanos = Long.MAX_VALUE;
        node.threads()
                .execute(() -> {
                    try {
                        due.forEach(HeldBytes::measure);
                    } finally {
                        nextMeasurementNanos =
                                node.client().runtime().monotonicNanos() + MEASUREMENT_PAUSE_NANOS;
                    }
                });
    }

    private FencedRun request(StandingWork work, StandingLease lease) {
        var run = new FencedRun(node, work, lease.job(), lease.listed().orElseThrow(), onDefect);
        jobs.request(LeasedKind.of(work.kind()), lease.job().description(), run::start);
        return run;
    }

    /// All jobs of the cluster as this node knew them a moment ago; from any thread.
    public List<StandingLease> known() {
        return known;
    }

    /// Carries out a request of this user, and waits for that.
    public NodeOutcome answer(String user, JobCall call) {
        StandingWork work = kinds.get(call.kind());
        return work == null
                ? new Refusal(ErrorCode.MALFORMED, "this node has no jobs of that kind")
                : new JobCalls(node, work, user, call).outcome();
    }

    /// No run saves afterwards.
    public synchronized void stop() {
        isStopped = true;
        runs.values().forEach(run -> run.follow(Optional.empty()));
    }
}
