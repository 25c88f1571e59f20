package io.capstan.checker.queue;

/// What a store claims of a queue. Each implies those before it.
public enum QueueGuarantee {
    /// No element is lost or invented, as in Jepsen's `total-queue`.
    AT_LEAST_ONCE,
    /// No element is delivered twice, or after its enqueue failed.
    EXACTLY_ONCE,
    /// First in, first out, in an order that agrees with real time.
    LINEARIZABLE
}
