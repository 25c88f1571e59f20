package io.capstan.core.policy;

/// The result of checking whether a table may serve a request at some level. The messages say what
/// to do.
public sealed interface LevelCheck {
    record Allowed() implements LevelCheck {}

    /// The level is weaker than the table's floor (`CAP-1203`).
    record BelowFloor(String message) implements LevelCheck {}

    /// The table does not support the level (`CAP-1202`).
    record Unsupported(String message) implements LevelCheck {}
}
