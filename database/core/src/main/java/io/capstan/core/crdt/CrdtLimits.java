package io.capstan.core.crdt;

/// The limits of a key in a table with `conflict=crdt`.
final class CrdtLimits {
    /// The most bytes of a value, by [CrdtState#weight]. An update that would make it larger is
    /// refused with `CAP-1410`. Replicas that were separated may together have more.
    static final int MAX_BYTES = 256 << 10;

    /// The same for a put of a whole value, so that such a merged value can be restored. A state
    /// that is stored in more bytes, with all that it remembers, accepts only removals.
    static final int MAX_WHOLE_BYTES = 4 * MAX_BYTES;

    /// The most maps within each other; deeper fields are refused with `CAP-1405`.
    static final int MAX_DEPTH = 8;

    /// The most updates of a row of which another copy may still arrive. A further one is refused
    /// with `CAP-1103`.
    static final int MAX_OPEN_UPDATES = 4_096;

    /// So many updates that their clients have sent only once stay all the same, in case the
    /// network repeats a frame. Older ones are forgotten.
    static final int MAX_CONFIRMED_UPDATES = 16;

    /// The most updates, and bytes of them, in a row's [UpdateArchive]. Further ones stay in the
    /// row. Guarantee cards state the first number.
    static final int MAX_ARCHIVED_UPDATES = 1_000_000;

    static final long MAX_ARCHIVED_BYTES = 128 << 20;

    private CrdtLimits() {}
}
