package io.capstan.checker.io;

import io.capstan.checker.history.History;

/// The result of reading a history.
public sealed interface HistoryReadResult {
    /// The history was read.
    ///
    /// @param bytes approximate heap usage of the history
    record Success(History history, long bytes) implements HistoryReadResult {}

    /// The input is not a valid history: what is wrong, where, and how to fix it.
    record Malformed(String diagnosis) implements HistoryReadResult {}

    /// The history exceeds the memory limit.
    record TooLarge(String reason) implements HistoryReadResult {}
}
