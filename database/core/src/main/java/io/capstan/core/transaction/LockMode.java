package io.capstan.core.transaction;

/// Whom a row lock keeps out. Neither mode keeps out reads that take no lock.
public enum LockMode {
    /// Writers and exclusive locks.
    SHARED,
    /// Writers and all other locks.
    EXCLUSIVE
}
