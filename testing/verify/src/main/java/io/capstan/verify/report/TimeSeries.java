package io.capstan.verify.report;

import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.record.OutcomeCounts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The rate and latency of operations in consecutive time slices of the run.
///
/// - `width`: length of a slice in nanoseconds.
/// - Latencies are those of answered operations; -1 for a slice without any.
record TimeSeries(long width, List<TimeSlice> slices) {
    /// Maximum number of slices; a longer run has longer ones.
    private static final int MAX_SLICES = 240;

    private static final long FINEST = 250_000_000L;

    record TimeSlice(OutcomeCounts count, double median, double high, double most) {}

    static TimeSeries of(RunHistory runHistory, TimeAxis axis) {
        long width = Math.max(FINEST, (axis.nanos() + MAX_SLICES - 1) / MAX_SLICES);
        int slices = (int) (axis.nanos() / width) + 1;
        OutcomeCounts[] counts = new OutcomeCounts[slices];
        Arrays.fill(counts, OutcomeCounts.NONE);
        List<List<Long>> latencies = new ArrayList<>();
        for (int i = 0; i < slices; i++) latencies.add(new ArrayList<>());
        for (RunHistory.Entry entry : runHistory.entries()) {
            ClientOperation operation = entry.operation();
            int at = (int) (RunTimeline.endOf(operation) / width);
            counts[at] = counts[at].with(operation.result());
            OutcomeStyle look = OutcomeStyle.of(operation.result());
            if (look == OutcomeStyle.OK || look == OutcomeStyle.MISMATCH)
                latencies.get(at).add(operation.completedNanos() - operation.invokedNanos());
        }
        List<TimeSlice> all = new ArrayList<>();
        for (int i = 0; i < slices; i++) all.add(slice(counts[i], latencies.get(i)));
        return new TimeSeries(width, List.copyOf(all));
    }

    private static TimeSlice slice(OutcomeCounts count, List<Long> nanos) {
        nanos.sort(null);
        return new TimeSlice(count, at(nanos, 0.5), at(nanos, 0.99), at(nanos, 1));
    }

    /// The quantile in milliseconds; -1 if the list is empty. `sorted` must be ascending.
    static double at(List<Long> sorted, double share) {
        if (sorted.isEmpty()) return -1;
        int index = (int) Math.ceil(share * sorted.size()) - 1;
        return sorted.get(Math.max(0, index)) / 1e6;
    }
}
