package io.capstan.bench.kv;

import io.capstan.client.net.CapstanClient;
import io.capstan.core.random.Randomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// A fixed number of slots, each of which sends its next request as soon as the previous one has
/// been answered.
///
/// Each slot draws its keys from its own random stream. Only one thread uses a slot at a time:
/// first the one that starts it, then its session's, response after response. After an error a slot
/// pauses for [#PAUSE], so that it does not flood a cluster that refuses everything.
final class ClosedLoop {
    private static final Duration PAUSE = Duration.ofMillis(10);

    /// A request without a result even though the session's deadline had passed.
    private static final String NO_ANSWER = "unsettled";

    private static final Executor AFTER_PAUSE =
            CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS);

    private final List<CapstanClient> sessions;
    private final KvLoad load;
    private final BenchCall call;
    private final LatencyRecorder counts = new LatencyRecorder();
    private final List<LatencyRecorder> seconds = new ArrayList<>();
    private final long countFromNanos;
    private final long countUntilNanos;
    private CountDownLatch runningSlots = new CountDownLatch(0);

    /// The warm-up begins now.
    ClosedLoop(List<CapstanClient> sessions, KvLoad load, BenchCall call) {
        this.sessions = sessions;
        this.load = load;
        this.call = call;
        this.countFromNanos = System.nanoTime() + load.warmup().toNanos();
        this.countUntilNanos = countFromNanos + load.measured().toNanos();
        for (long second = 0; load.bySecond() && second < load.measured().toSeconds(); second++)
            seconds.add(new LatencyRecorder());
    }

    void start(int slots) {
        runningSlots = new CountDownLatch(slots);
        Randomness random = new Randomness(load.seed());
        for (int i = 0; i < slots; i++)
            new RequestSlot(sessions.get(i % sessions.size()), random.stream("slot " + i))
                    .sendNext();
    }

    LatencyRecorder latencies() {
        return counts;
    }

    /// The results of each whole second that is measured; empty unless the load asks for them.
    List<LatencyRecorder> seconds() {
        return seconds;
    }

    /// Everything that must count a result of this time.
    private List<LatencyRecorder> recordersAt(long nanos) {
        if (nanos < countFromNanos || nanos >= countUntilNanos) return List.of();
        int second = (int) TimeUnit.NANOSECONDS.toSeconds(nanos - countFromNanos);
        return second < seconds.size() ? List.of(counts, seconds.get(second)) : List.of(counts);
    }

    void awaitWarmupEnd() throws InterruptedException {
        awaitTime(countFromNanos);
    }

    void awaitMeasurementEnd() throws InterruptedException {
        awaitTime(countUntilNanos);
    }

    /// Waits until this time and no less, whatever the slots do: they run until then.
    private void awaitTime(long nanos) throws InterruptedException {
        long left = nanos - System.nanoTime();
        while (left > 0 && !runningSlots.await(left, TimeUnit.NANOSECONDS))
            left = nanos - System.nanoTime();
    }

    /// Waits until every slot has its last response. A slot that has none after its session's
    /// deadline counts as an error.
    void awaitEnd(Duration deadline) throws InterruptedException {
        if (!runningSlots.await(deadline.toMillis() + PAUSE.toMillis(), TimeUnit.MILLISECONDS))
            counts.recordErrors(NO_ANSWER, runningSlots.getCount());
    }

    private final class RequestSlot {
        private final CapstanClient session;
        private final Randomness chance;
        private long sentNanos;

        RequestSlot(CapstanClient session, Randomness random) {
            this.session = session;
            this.chance = random;
        }

        void sendNext() {
            sentNanos = System.nanoTime();
            if (sentNanos >= countUntilNanos) {
                runningSlots.countDown();
                return;
            }
            call.start(session, chance, this::completed);
        }

        private void completed(String error) {
            long now = System.nanoTime();
            if (error.isEmpty()) {
                for (LatencyRecorder each : recordersAt(now)) each.recordSuccess(now - sentNanos);
                sendNext();
            } else {
                for (LatencyRecorder each : recordersAt(now)) each.recordErrors(error, 1);
                AFTER_PAUSE.execute(this::sendNext);
            }
        }
    }
}
