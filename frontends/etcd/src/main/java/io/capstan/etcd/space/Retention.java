package io.capstan.etcd.space;

import java.util.ArrayDeque;

/// Decides up to which revision the history is compacted. The history has no times, so the node
/// notes which revision was current when, and begins again after a restart, as etcd does.
final class Retention {
    /// A limit is exceeded by about this fraction of it between two compactions.
    private static final int STEPS = 10;

    private record Sample(long nanos, long revision) {}

    private final SpaceLimits limits;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private long expiredRevision;
    private long previousRevision;

    Retention(SpaceLimits limits) {
        this.limits = limits;
    }

    /// The revision at which to compact now; 0 for none.
    long due(long nowNanos, long revision, long compacted) {
        long due = Math.max(byAge(nowNanos, revision), byCount(revision, compacted));
        return due > Math.max(1, compacted) ? due : 0;
    }

    private long byAge(long nowNanos, long revision) {
        long retentionNanos = limits.retention().toNanos();
        if (retentionNanos == 0) return 0;
        if (samples.isEmpty() || nowNanos - samples.getLast().nanos >= retentionNanos / STEPS)
            samples.add(new Sample(nowNanos, revision));
        while (nowNanos - samples.element().nanos >= retentionNanos)
            expiredRevision = samples.remove().revision;
        return expiredRevision;
    }

    /// Counts from the previous look, so that a read in pages has time to end.
    private long byCount(long revision, long compacted) {
        long retained = limits.retainedRevisions();
        long first = previousRevision - retained;
        previousRevision = revision;
        return retained > 0 && first - compacted >= retained / STEPS ? first : 0;
    }
}
