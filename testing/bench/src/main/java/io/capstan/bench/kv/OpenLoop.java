package io.capstan.bench.kv;

import io.capstan.client.net.CapstanClient;
import io.capstan.core.random.Randomness;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// Sends calls at given rates, whether or not earlier ones have been answered.
///
/// A call's latency begins when it was due, so a generator that falls behind hides nothing. Its
/// result counts for the phase in which it was due.
public final class OpenLoop {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /// The calls of this time go out together, through the next session.
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /// A rate, and how long it lasts.
    public record Phase(int perSecond, int seconds) {}

    /// The calls of one phase or one second. Latencies are in milliseconds; `failureP99` is that of
    /// the calls with `errors`.
    public record Result(
            int offeredPerSecond,
            int seconds,
            long succeeded,
            double p50,
            double p99,
            SortedMap<String, Long> errors,
            double failureP50,
            double failureP99) {}

    private record Recorders(Phase phase, LatencyRecorder all, LatencyRecorder failures) {
        Recorders(Phase phase) {
            this(phase, new LatencyRecorder(), new LatencyRecorder());
        }

        void record(String error, long tookNanos) {
            if (error.isEmpty()) {
                all.recordSuccess(tookNanos);
            } else {
                all.recordErrors(error, 1);
                failures.recordSuccess(tookNanos);
            }
        }

        Result result() {
            return new Result(
                    phase.perSecond,
                    phase.seconds,
                    all.operations(),
                    all.millis(50),
                    all.millis(99),
                    all.errors(),
                    failures.millis(50),
                    failures.millis(99));
        }
    }

    private final List<CapstanClient> sessions;
    private final BenchCall call;
    private final Randomness random;
    private final Semaphore answers = new Semaphore(0);
    private long sent;
    private int nextSession;

    OpenLoop(List<CapstanClient> sessions, BenchCall call, long seed) {
        this.sessions = sessions;
        this.call = call;
        random = new Randomness(seed);
    }

    /// Runs the phases without a pause, and waits up to `deadline` for the last answers.
    public List<Result> run(List<Phase> phases, Duration deadline) throws InterruptedException {
        List<Recorders> recorders = phases.stream().map(Recorders::new).toList();
        long startNanos = System.nanoTime();
        for (Recorders each : recorders) {
            run(each, startNanos);
            startNanos += each.phase.seconds * SECOND;
        }
        var _ = answers.tryAcquire((int) sent, 2 * deadline.toMillis(), TimeUnit.MILLISECONDS);
        return recorders.stream().map(Recorders::result).toList();
    }

    /// The same load as phases of one second.
    public static List<Phase> bySecond(List<Phase> phases) {
        return phases.stream()
                .flatMap(phase ->
                        IntStream.range(0, phase.seconds)
                                .mapToObj(_ -> new Phase(phase.perSecond, 1)))
                .toList();
    }

    private void run(Recorders recorders, long startNanos) throws InterruptedException {
        long rate = recorders.phase.perSecond;
        long calls = rate * recorders.phase.seconds;
        for (long next = 0; next < calls; ) {
            long dueNanos = startNanos + next * SECOND / rate;
            for (long left; (left = dueNanos - System.nanoTime()) > 0; )
                LockSupport.parkNanos(left);
            if (Thread.interrupted()) throw new InterruptedException();
            CapstanClient session = sessions.get(nextSession++ % sessions.size());
            long end = Math.min(calls, next + Math.max(1, rate * TICK_NANOS / SECOND));
            for (; next < end; next++) send(session, recorders, dueNanos);
        }
    }

    private void send(CapstanClient session, Recorders recorders, long dueNanos) {
        sent++;
        call.start(
                session,
                random,
                error -> {
                    recorders.record(error, System.nanoTime() - dueNanos);
                    answers.release();
                });
    }
}
