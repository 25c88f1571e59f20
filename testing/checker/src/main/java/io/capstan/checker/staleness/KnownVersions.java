package io.capstan.checker.staleness;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.ReadsFrom;
import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.history.VersionOrder;
import java.util.Arrays;
import java.util.Comparator;

/// The operations that made versions of one key known ([StalenessBound.KnownSince]), from older to
/// newer, by version or by start time. For each position it also gives the operation, there or
/// later, that ended first.
final class KnownVersions {
    private static final int NONE = -1;

    private final History history;
    private final ReadsFrom origins;
    private final VersionOrder versions;
    private final boolean versioned;
    private final long clockErrorNanos;

    /// Rows, from older to newer.
    private final int[] rowsByAge;

    /// For each index, the row at or after it that ended first.
    private final int[] earliest;

    KnownVersions(
            History history,
            ReadsFrom origins,
            int[] rows,
            boolean versioned,
            StalenessBound bound) {
        this.history = history;
        this.origins = origins;
        this.versions = new VersionOrder(history, origins);
        this.versioned = versioned;
        this.clockErrorNanos = bound.clockErrorNanos();
        this.rowsByAge =
                Arrays.stream(rows)
                        .filter(row -> history.outcome(row) == OperationOutcome.OK)
                        .filter(row -> makesKnown(row, bound.since()))
                        .boxed()
                        .sorted(Comparator.comparingLong(this::age))
                        .mapToInt(row -> row)
                        .toArray();
        this.earliest = rowsByAge.clone();
        for (int i = rowsByAge.length - 2; i >= 0; i--) {
            earliest[i] = sooner(rowsByAge[i], earliest[i + 1]);
        }
    }

    private boolean makesKnown(int row, StalenessBound.KnownSince since) {
        boolean read = history.kind(row) == RegisterOperationKind.READ;
        return switch (since) {
            case ACKNOWLEDGED -> !read;
            case READ -> read && history.hasVersion(row);
        };
    }

    private int sooner(int row, int other) {
        return ended(row) <= ended(other) ? row : other;
    }

    private long ended(int row) {
        return history.time(history.completed(row));
    }

    private long age(int row) {
        return versioned ? versions.of(row) : history.time(history.invoked(row));
    }

    /// Of the newer operations that a read missed, the one that ended first; [#NONE] if it missed
    /// none.
    ///
    /// @param origin the write that the read found; used only without versions
    int missed(int read, int origin) {
        int first = versioned ? newerThanVersion(read) : newerThanOrigin(origin);
        return first < rowsByAge.length ? earliest[first] : NONE;
    }

    private int newerThanVersion(int read) {
        return history.hasVersion(read) ? firstAbove(versions.of(read)) : 0;
    }

    private int newerThanOrigin(int origin) {
        if (origin == ReadsFrom.INITIAL) {
            return 0;
        }
        return firstAbove(history.time(origins.effectiveBy(origin)) + clockErrorNanos);
    }

    /// The index of the first row whose age exceeds the given one; the number of rows if there is
    /// none.
    private int firstAbove(long age) {
        int low = 0;
        int high = rowsByAge.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (age(rowsByAge[middle]) > age) high = middle;
            else low = middle + 1;
        }
        return low;
    }
}
