package io.capstan.core.crdt;

/// The limits of a key in a table with `conflict=crdt`.
final class CrdtLimits {
    /// The most bytes of a value, by [CrdtState#weight]. An update that would make it larger is
    /// refused with `CAP-1410`. Replicas that were separated may together have more.
    static final int MAX_BYTES = 256 << 10;

    /// The same for a put of a whole value, so that such a merged value can be restored.
    static final int MAX_WHOLE_BYTES = 4 * MAX_BYTES;

    /// The most maps within each other; deeper fields are refused with `CAP-1405`.
    static final int MAX_DEPTH = 8;

    /// The most updates that a row remembers. Beyond that it forgets some, and would count a
    /// concurrent copy of those twice.
    static final int MAX_REMEMBERED = 1_024;

    /// The same, in bytes by [UpdateRecord#weight].
    static final int MAX_REMEMBERED_BYTES = 128 << 10;

    /// The same, for updates in the midst of a quick series from one client to one coordinator.
    static final int MAX_REMEMBERED_OF_SERIES = 128;

    private CrdtLimits() {}
}
