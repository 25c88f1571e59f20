package io.capstan.kernel.program;

import io.capstan.core.Internal;

/// What one run of a program may use. Each row that it reads or writes is a step, and its key and
/// value count as bytes. Beyond either limit the run ends without effect.
///
/// The budget of commands decides their outcome, so a change of it needs a cluster version.
@Internal
public record ProgramBudget(
        long steps, long bytes, int outputBytes, boolean mayWrite, WorkLimits limits) {
    public static final ProgramBudget COMMAND = new ProgramBudget(1 << 18, 64 << 20, true);

    /// For a query on the event loop. One that needs more starts again on a reader thread.
    public static final ProgramBudget SHORT_QUERY = new ProgramBudget(512, 1 << 20, false);

    public static final ProgramBudget QUERY = new ProgramBudget(1 << 22, 1 << 30, false);

    /// A longer output would not fit into a frame. The run then ends without effect.
    public static final int MAX_OUTPUT_BYTES = 4 << 20;

    public ProgramBudget(long steps, long bytes, boolean mayWrite) {
        this(steps, bytes, MAX_OUTPUT_BYTES, mayWrite, WorkLimits.FULL);
    }

    /// For a [long][ShardProgram#isLong] call, which keeps to limits of its own.
    ProgramBudget lifted() {
        return new ProgramBudget(
                Long.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE, mayWrite, limits);
    }

    public boolean isLifted() {
        return bytes == Long.MAX_VALUE;
    }
}
