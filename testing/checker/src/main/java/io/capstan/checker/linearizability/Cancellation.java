package io.capstan.checker.linearizability;

/// Tells a check whether to stop. This module has no clock, so a deadline is passed in as this.
@FunctionalInterface
public interface Cancellation {
    /// Whether the check should stop; called every few thousand steps.
    boolean isRequested();

    /// Never stops the check; the other limits still apply.
    static Cancellation never() {
        return () -> false;
    }
}
