package io.capstan.serving.job;

import io.capstan.client.net.job.JobCall;
import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.StandingWork;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.OutcomeCodec;
import io.capstan.node.control.StandingLeases;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Runs the standing jobs whose leases this node has. It looks only at the node's copy of the
/// catalog, so without jobs it makes no request.
///
/// Invariant: at one node, two runs of a job's name never overlap.
public final class StandingJobService {
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final long MEASUREMENT_PAUSE_NANOS = 10_000_000_000L;

    private final JobNode node;
    private final StandingLeases leases;
    private final Consumer<Throwable> onDefect;
    private final Map<String, StandingWork> kinds = new TreeMap<>();
    private final Map<Bytes, LeasedRunner> runners = new TreeMap<>();
    private volatile List<StandingLeases.Lease> known = List.of();
    private volatile long nextMeasurementNanos = Long.MIN_VALUE;
    private boolean isStopped;

    /// The node's client must run on the host's loop.
    public StandingJobService(
            JobNode node,
            StandingLeases leases,
            List<StandingWork> works,
            Consumer<Throwable> onDefect) {
        this.node = node;
        this.leases = leases;
        this.onDefect = onDefect;
        works.forEach(work -> kinds.put(work.kind(), work));
    }

    public void start() {
        node.client()
                .runtime()
                .execute(() -> {
                    leases.offer();
                    supervise();
                });
    }

    private synchronized void supervise() {
        if (isStopped) return;
        var _ = node.client().runtime().schedule(INTERVAL, this::supervise);
        known = leases.all();
        runners.values().removeIf(LeasedRunner::hasEnded);
        Map<Bytes, StandingJob> mine = new TreeMap<>();
        for (StandingLeases.Lease lease : known) {
            StandingWork work = kinds.get(lease.job().kind());
            if (work == null || lease.isPaused()) continue;
            work.observe(lease.job());
            if (!lease.isMine()) continue;
            mine.put(lease.job().key(), lease.job());
            runners.computeIfAbsent(lease.job().key(), _ -> startRunner(work, lease));
        }
        runners.forEach((key, runner) -> runner.follow(Optional.ofNullable(mine.get(key))));
        if (node.client().runtime().monotonicNanos() >= nextMeasurementNanos) measureHolds();
    }

    private void measureHolds() {
        List<HeldBytes> due =
                known.stream()
                        .filter(StandingLeases.Lease::isMine)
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

    private LeasedRunner startRunner(StandingWork work, StandingLeases.Lease lease) {
        var runner =
                new LeasedRunner(node, work, lease.job(), lease.listed().orElseThrow(), onDefect);
        node.threads().execute(runner::runUntilStopped);
        return runner;
    }

    /// All jobs of the cluster as this node knew them a moment ago; from any thread.
    public List<StandingLeases.Lease> known() {
        return known;
    }

    /// Carries out a request of this user, and waits for that.
    public Outcome answer(String user, JobCall call) {
        StandingWork work = kinds.get(call.kind());
        return work == null
                ? new Outcome.Refused(ErrorCode.MALFORMED, "this node has no jobs of that kind")
                : new JobCalls(node, work, user, call).outcome();
    }

    /// The form in which an outcome travels; see `ClusterJobs.askAboutStandingJobs`.
    public static Outcome toSend(Outcome outcome) {
        return outcome instanceof Outcome.Refused refused
                        && refused.code().retry() != ErrorCode.Retry.SAFE
                ? JobCalls.done(
                        List.of(
                                new Row(
                                        Bytes.EMPTY,
                                        OutcomeCodec.INSTANCE.encode(outcome),
                                        HybridTime.ZERO)))
                : outcome;
    }

    /// No run saves afterwards.
    public synchronized void stop() {
        isStopped = true;
        runners.values().forEach(runner -> runner.follow(Optional.empty()));
    }
}
