package io.capstan.replication.multiprimary;

import io.capstan.kernel.trace.CoverageMark;

/// What the replicas of multi-primary tables must do at least once in a test campaign. The
/// simulator prints these names.
enum MultiPrimaryMark implements CoverageMark {
    /// A write was accepted while all other members were considered dead.
    WRITE_ACCEPTED_ALONE,
    /// Writes arrived before what their origin had held.
    DELIVERY_DELAYED,
    /// A replica got writes from the log of a member.
    WRITES_PULLED,
    /// A member lacked writes that were no longer in the log.
    WRITES_FORGOTTEN,
    /// A replica caught up by comparing its rows.
    CAUGHT_UP_BY_COMPARISON,
    /// A read waited for writes that its session had seen or depended on.
    READ_WAITED,
    /// A read was refused, because the replica could not prove its level.
    READ_LACKED_WRITES,
    /// A replica restarted with entries in its log that its store did not have.
    LOG_REPLAYED,
    /// A leaving replica stopped accepting requests.
    REPLICA_SEALED,
    /// Deletions became removable.
    DELETIONS_RELEASED,
    /// A write left concurrent values side by side.
    CONCURRENT_VALUES_KEPT
}
