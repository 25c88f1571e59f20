package io.capstan.sim.overload;

import static io.capstan.sim.overload.LoadedCluster.SECOND;

import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import java.time.Duration;
import java.util.function.BiConsumer;

/// An open loop: jobs arrive at random times, whether or not earlier ones have ended. A job puts a
/// new key, and after a failure another one, up to its number of attempts.
final class Flood {
    static final Duration DEADLINE = Duration.ofSeconds(1);

    private final LoadedCluster cluster;
    private final TableId table;
    private final int attempts;
    private final BiConsumer<Bytes, NodeOutcome> outcomes;
    private long sent;
    private long succeeded;
    private int pending;
    private int rateChanges;

    Flood(
            LoadedCluster cluster,
            TableId table,
            int attempts,
            BiConsumer<Bytes, NodeOutcome> outcomes) {
        this.cluster = cluster;
        this.table = table;
        this.attempts = attempts;
        this.outcomes = outcomes;
    }

    /// 0 ends the arrivals.
    void setRate(double jobsPerSecond) {
        rateChanges++;
        if (jobsPerSecond > 0) scheduleJob((long) (SECOND / jobsPerSecond), rateChanges);
    }

    private void scheduleJob(long meanGapNanos, int rate) {
        cluster.after(
                cluster.random.below(2 * meanGapNanos),
                () -> {
                    if (rate != rateChanges) return;
                    put(attempts);
                    scheduleJob(meanGapNanos, rate);
                });
    }

    private void put(int attemptsLeft) {
        Bytes key = Bytes.utf8("f" + ++sent);
        pending++;
        cluster.random
                .pick(cluster.floodingClients())
                .submit(
                        LoadedCluster.request(table, Requests.put(key, key), DEADLINE),
                        outcome -> {
                            pending--;
                            outcomes.accept(key, outcome);
                            if (outcome instanceof Outcome.Done) succeeded++;
                            else if (attemptsLeft > 1) put(attemptsLeft - 1);
                        });
    }

    long sent() {
        return sent;
    }

    long succeeded() {
        return succeeded;
    }

    boolean isIdle() {
        return pending == 0;
    }
}
