package io.capstan.checker.linearizability;

/// The limits of a check. When a limit is reached, the verdict is unknown.
///
/// @param stepsPerKey attempts to place one operation, for each search and key
/// @param memoryBytes heap for the searches, without the history itself
/// @param cancellation tells the check when to stop, such as at a deadline
public record CheckLimits(long stepsPerKey, long memoryBytes, Cancellation cancellation) {
    /// Takes some minutes on one core.
    public static final long STEPS_PER_KEY = 400_000_000L;

    /// Fits the default heap of a small machine.
    public static final long MEMORY_BYTES = 256L << 20;

    /// The limits for interactive use.
    public static CheckLimits standard() {
        return new CheckLimits(STEPS_PER_KEY, MEMORY_BYTES, Cancellation.never());
    }
}
