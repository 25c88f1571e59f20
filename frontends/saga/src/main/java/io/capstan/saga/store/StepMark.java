package io.capstan.saga.store;

import io.capstan.client.saga.SagaValue;

/// The idempotency key of a database step: a row that commits together with the step's own writes.
///
/// ```text
/// no row ──action──▶ Applied ──compensation──▶ Compensated
///    └──refused or given up──▶ Tombstone
/// ```
///
/// An action runs only while there is no row.
public sealed interface StepMark {
    record Applied(SagaValue result) implements StepMark {}

    record Compensated() implements StepMark {}

    /// The action has not taken effect, and now never can.
    record Tombstone(String reason) implements StepMark {}
}
