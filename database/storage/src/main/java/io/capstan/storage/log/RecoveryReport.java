package io.capstan.storage.log;

import java.util.List;

/// The result of a log recovery, for people and for the simulator's checks.
///
/// - `truncatedBytes`: the size of the torn tail that was truncated. It had been written but was
///   never durable.
/// - `damagedBatches`: the number of durable batches that are damaged.
/// - `problems`: the problems found, in words; empty after a clean stop.
public record RecoveryReport(
        int segments,
        long batches,
        long records,
        long truncatedBytes,
        int damagedBatches,
        List<String> problems) {
    public RecoveryReport {
        problems = List.copyOf(problems);
    }
}
