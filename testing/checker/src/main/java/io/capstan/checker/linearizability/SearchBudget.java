package io.capstan.checker.linearizability;

/// The remaining steps and memory of one search on one key.
///
/// Memory is estimated here, so that the limit is reached before the heap is full: after an
/// `OutOfMemoryError` other threads may have failed too.
final class SearchBudget {
    /// Steps between two checks for cancellation.
    private static final long STEPS_BETWEEN_LOOKS = 4096;

    private final CheckLimits limits;
    private final long maxSteps;
    private long steps;
    private long bytes;
    private String exhausted = "";

    SearchBudget(CheckLimits limits, long maxSteps) {
        this.limits = limits;
        this.maxSteps = Math.min(maxSteps, limits.stepsPerKey());
    }

    /// Counts one step; false once a limit is reached.
    boolean step() {
        steps++;
        if (steps > maxSteps) {
            exhausted = "gave up after " + maxSteps + " steps; raise the step limit";
        } else if (steps % STEPS_BETWEEN_LOOKS == 0 && limits.cancellation().isRequested()) {
            exhausted = "the time limit was reached; raise it";
        }
        return exhausted.isEmpty();
    }

    /// Reserves memory; false once the limit is reached.
    boolean take(long more) {
        bytes += more;
        if (bytes > limits.memoryBytes()) {
            exhausted =
                    "the memory limit of "
                            + (limits.memoryBytes() >> 10)
                            + " KiB was reached; raise it";
        }
        return exhausted.isEmpty();
    }

    void giveBack(long fewer) {
        bytes -= fewer;
    }

    /// Steps taken so far.
    long steps() {
        return steps;
    }

    boolean isExhausted() {
        return !exhausted.isEmpty();
    }

    /// Which limit was reached, for messages; empty if none was.
    String reason() {
        return exhausted;
    }
}
