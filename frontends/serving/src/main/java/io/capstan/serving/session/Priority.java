package io.capstan.serving.session;

/// Who goes first when all threads of the pool are busy. Each priority above the lowest also has a
/// reserve of threads, because the busy ones may all be waiting for what such work will release.
public enum Priority {
    ORDINARY,
    /// Others may be waiting for this session: it holds locks, or it may be an operator's login.
    AWAITED,
    /// Work that ends waits, such as a commit, a rollback or the end of another session.
    URGENT
}
