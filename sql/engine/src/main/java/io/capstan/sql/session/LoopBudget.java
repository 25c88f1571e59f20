package io.capstan.sql.session;

import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.store.Suspension;

/// Knows whether a session is working on the event loop, and stops work that would keep the loop
/// busy.
final class LoopBudget {
    /// The executor checks for interrupts every 128 steps, and for each large value. A pass with
    /// more checks goes on in a thread.
    private static final int MAX_CHECKS = 32;

    /// What the session is doing on the loop.
    enum Work {
        NONE,
        /// It cannot be suspended.
        PREPARING,
        RUNNING
    }

    private Work work = Work.NONE;
    private int checksLeft;

    void begin(Work kind) {
        work = kind;
        checksLeft = MAX_CHECKS;
    }

    void end() {
        work = Work.NONE;
    }

    boolean maySuspend() {
        return work == Work.RUNNING;
    }

    void requireThread() {
        if (work != Work.NONE) throw Suspension.NEEDS_THREAD;
    }

    void countCheck() {
        if (work != Work.NONE && --checksLeft < 0) requireThread();
    }

    /// For the calls that no plan shows: those of the planner, and of the checks and triggers that
    /// a row sets off.
    void beforeCall(FunctionDefinition function) {
        if (!function.isReplayable()) requireThread();
    }
}
