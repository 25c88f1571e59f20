package io.capstan.checker.history;

/// What an event says about the operation of its process.
public enum EventType {
    /// The client sent the operation.
    INVOKE,
    /// The operation took effect before this event.
    OK,
    /// The operation did not take effect and never will.
    FAIL,
    /// The outcome is unknown: the operation may have taken effect, may still do so, or never will.
    INFO
}
