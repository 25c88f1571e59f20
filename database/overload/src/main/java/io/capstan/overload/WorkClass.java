package io.capstan.overload;

/// How urgent a request is. When requests have to wait, the classes are served in this order.
public enum WorkClass {
    /// Frees resources or keeps the cluster running, as finishing a commit does. It never waits and
    /// is never refused.
    ESSENTIAL,
    /// Continues a transaction that holds locks, or whose earlier work a refusal would waste.
    CONTINUING,
    /// New work that someone waits for.
    INTERACTIVE,
    /// Backups, imports and the like. It yields to the other classes, but keeps a small share.
    BACKGROUND
}
