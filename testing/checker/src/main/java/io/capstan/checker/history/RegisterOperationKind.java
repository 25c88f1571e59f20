package io.capstan.checker.history;

/// What an operation does to a register.
///
/// These three kinds cover all workloads: `put` is a write, `get` a read, `delete` a write of nil.
public enum RegisterOperationKind {
    READ,
    WRITE,
    /// Compare and set: sets the second value if the register holds the first.
    CAS
}
