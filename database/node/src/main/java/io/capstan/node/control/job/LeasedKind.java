package io.capstan.node.control.job;

import io.capstan.core.catalog.Job;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Stream;

/// The kinds of jobs that a front end runs under a lease. Their words are stored.
public enum LeasedKind {
    INDEX(1, Duration.ZERO),

    ENCRYPT(4, Duration.ofSeconds(1)),

    /// A batch of deletions occupies the loop of every replica. Without rests, they left pgbench a
    /// fifth of its speed until a million rows were gone.
    CLEANUP(19, Duration.ZERO),

    /// Reads occupy only one replica.
    STATISTICS(4, Duration.ofSeconds(1)),

    SWEEP(1, Duration.ofSeconds(1)),
    SINK(0, Duration.ZERO),
    BACKUP(0, Duration.ZERO),

    /// Its node only measures what its hold costs.
    SLOT(0, Duration.ZERO);

    private static final Duration MAX_REST = Duration.ofSeconds(2);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final long MIN_BACKOFF_MILLIS = 500;
    private static final long MAX_BACKOFF_MILLIS = 15_000;

    private final int restPerBatchTime;

    /// Short runs of frequent work get no row, because every node would fetch it.
    private final Duration listedAfter;

    LeasedKind(int restPerBatchTime, Duration listedAfter) {
        this.restPerBatchTime = restPerBatchTime;
        this.listedAfter = listedAfter;
    }

    /// The pacing rule. Batches take longer in a busy cluster, so the job then rests longer too.
    public Duration restAfter(long batchNanos) {
        return Duration.ofNanos(Math.clamp(batchNanos * restPerBatchTime, 0, MAX_REST.toNanos()));
    }

    /// The pause before the next run, after so many retries without progress. Jobs that call other
    /// systems back off.
    public Duration retryDelay(int retries) {
        if (this != SINK && this != BACKUP) return RETRY_DELAY;
        return Duration.ofMillis(
                (long)
                        Math.min(
                                Math.scalb((double) MIN_BACKOFF_MILLIS, retries),
                                (double) MAX_BACKOFF_MILLIS));
    }

    public static LeasedKind of(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT));
    }

    public Duration listedAfter() {
        return listedAfter;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static boolean includes(Job job) {
        return Stream.of(values()).anyMatch(kind -> kind.word().equals(job.kind()));
    }

    /// Whether it lists a [io.capstan.core.catalog.StandingJob], and so never ends by itself.
    public static boolean isStanding(Job job) {
        return Stream.of(SINK, BACKUP, SLOT).anyMatch(kind -> kind.word().equals(job.kind()));
    }
}
