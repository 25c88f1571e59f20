package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.IndexDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// The vector indexes that searches on this node have found in need of new centres, or beside the
/// remains of an interrupted rebuild. Many threads call it at once.
public final class OutgrownIndexes {
    /// The endings of the names of the second index that a node's own rebuild has.
    public static final String NEW_SUFFIX = "autonew";

    public static final String OLD_SUFFIX = "autoold";

    private static final Pattern SPARE =
            Pattern.compile(".*_(" + NEW_SUFFIX + "|" + OLD_SUFFIX + ")\\d*", Pattern.DOTALL);

    /// Further ones are reported again by later searches.
    private static final int MAX_REPORTS = 1024;

    /// What a search has found of one index.
    ///
    /// @param needsCentres false if only a spare index is left to drop
    public record Report(String database, int storageId, boolean needsCentres) {}

    private final SequenceBlocks.Mutex mutex;
    private final Set<Report> due = new LinkedHashSet<>();
    private final Map<Report, Long> pausedUntilMicros = new LinkedHashMap<>();

    public OutgrownIndexes(SequenceBlocks.Mutex mutex) {
        this.mutex = mutex;
    }

    /// Whether it is the second index of a node's own rebuild.
    public static boolean isSpare(IndexDefinition index) {
        return !index.isValid()
                && index.method().isApproximate()
                && SPARE.matcher(index.name()).matches();
    }

    void add(Report report) {
        mutex.run(() -> {
            if (due.size() < MAX_REPORTS) due.add(report);
        });
    }

    /// Forgets all reports, and returns those that are not paused.
    public List<Report> take(long nowMicros) {
        return mutex.exclusively(() -> {
            pausedUntilMicros.values().removeIf(until -> until <= nowMicros);
            List<Report> taken = new ArrayList<>(due);
            taken.removeAll(pausedUntilMicros.keySet());
            due.clear();
            return taken;
        });
    }

    /// A rebuild that keeps failing takes at most a tenth of the time.
    public void pauseAfterFailure(Report report, long startMicros, long endMicros, Duration least) {
        long untilMicros =
                endMicros + Math.max(least.toMillis() * 1_000, 9 * (endMicros - startMicros));
        mutex.run(() -> pausedUntilMicros.put(report, untilMicros));
    }
}
