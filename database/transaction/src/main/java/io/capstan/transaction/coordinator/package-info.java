/// Carries out the requests of transactions that concern several shards: reads, commits, and the
/// recovery of commits whose coordinator has failed.
///
/// A coordinator stores nothing. Any number of them may work on one attempt at once, because the
/// logs of its shards make the only decision: that of the deciding shard in a two-phase commit,
/// those of a quorum in a three-phase commit. `AtomicCommit` is what the two have in common.
///
/// The invariants that are checked here concern only a coordinator's own records. What a shard
/// answers is never asserted: other coordinators may have changed that shard in the meantime.
///
/// Gray and Lamport, Consensus on Transaction Commit (2006); Samaras et al., Two-Phase Commit
/// Optimizations (1993), for the last agent; Corbett et al., Spanner (2012), for commit wait;
/// Keidar and Dolev, Increasing the Resilience of Distributed and Replicated Database Systems
/// (1998), for E3PC.
@NullMarked
package io.capstan.transaction.coordinator;

import org.jspecify.annotations.NullMarked;
