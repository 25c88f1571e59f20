package io.capstan.replication.log;

import io.capstan.kernel.log.Entry;
import java.util.ArrayDeque;

/// Limits the bytes of the applied entries that a log retains. Thousands of large entries would
/// take more space than the shard itself.
final class RetainedBytes {
    private static final long MAX_BYTES = 32 << 20;
    private static final int STEPS = 4;

    /// The index at the end of each of the last steps.
    private final ArrayDeque<Long> stepEnds = new ArrayDeque<>(0);

    private long bytesInStep;
    private long lastBeyond;

    void add(Entry entry) {
        bytesInStep += entry.body().length();
        if (bytesInStep < MAX_BYTES / STEPS) return;
        bytesInStep = 0;
        stepEnds.add(entry.index());
        if (stepEnds.size() > STEPS) lastBeyond = stepEnds.remove();
    }

    /// An entry after which more than the limit has followed; 0 if there is none.
    long lastBeyond() {
        return lastBeyond;
    }
}
