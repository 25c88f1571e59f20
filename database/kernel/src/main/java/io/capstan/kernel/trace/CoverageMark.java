package io.capstan.kernel.trace;

/// A place in the code that a test campaign must reach: a row of a protocol's transition table, a
/// named limit, or a subtle branch.
///
/// Each protocol declares its marks as an enum. The simulator fails a campaign that misses one.
public interface CoverageMark {
    /// The name of the enum constant, such as `LEASE_VOIDED_BY_TRANSFER`.
    String name();
}
