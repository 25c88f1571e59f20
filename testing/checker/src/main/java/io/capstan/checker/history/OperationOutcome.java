package io.capstan.checker.history;

import java.util.Locale;

/// The outcome of an operation.
public enum OperationOutcome {
    /// Took effect between invocation and completion.
    OK,
    /// Never took effect.
    FAIL,
    /// Unknown, because of `info` or because the history ends first: the operation may take effect
    /// at any time after its invocation, or never.
    INFO;

    /// The name in a history.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
