package io.capstan.kernel.program;

import io.capstan.core.Internal;
import io.capstan.core.Invariant;

/// The limits on what applying entries may cost: the budgets of programs, the steps in which they
/// do long work, and the bytes of a turn. A simulation divides them all, so that short runs reach
/// them. They decide results, so all nodes of a cluster must have the same.
@Internal
public record WorkLimits(int divisor) {
    /// With more, ordinary requests would exceed their budgets.
    public static final int MAX_DIVISOR = 1024;

    public static final WorkLimits FULL = new WorkLimits(1);

    private static final int TURN_BYTES = 8 << 20;

    /// Rows do not shrink, so a budget keeps room for a few of the largest.
    private static final long MIN_BUDGET_BYTES = 8 << 20;

    private static final long MIN_BUDGET_STEPS = 16;

    public WorkLimits {
        Invariant.check(divisor >= 1 && divisor <= MAX_DIVISOR, "limits divided by %s", divisor);
    }

    /// A turn applies no further entry once its entries have read and written so many bytes.
    public long turnBytes() {
        return scaled(TURN_BYTES);
    }

    /// The size of a step that has `full` rows or bytes on a real node. It is at least 2, so that a
    /// step which begins at the last row of the previous one advances.
    public int scaled(int full) {
        return Math.max(2, full / divisor);
    }

    public ProgramBudget scaled(ProgramBudget full) {
        if (divisor == 1) return full;
        long bytes = Math.max(full.bytes() / divisor, Math.min(full.bytes(), MIN_BUDGET_BYTES));
        return new ProgramBudget(
                Math.max(MIN_BUDGET_STEPS, full.steps() / divisor),
                bytes,
                full.outputBytes(),
                full.mayWrite(),
                this);
    }
}
