package io.capstan.checker.linearizability;

/// What is known about the rest of the history.
@FunctionalInterface
interface Lookahead {
    /// Whether an operation that has not completed yet may observe the value.
    boolean mayObserve(int value);

    /// For a history that is still being recorded: any value may be observed.
    static Lookahead unknownFuture() {
        return value -> true;
    }
}
