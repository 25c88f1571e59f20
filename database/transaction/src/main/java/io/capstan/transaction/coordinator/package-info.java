/// Carries out the requests of transactions that concern several shards: reads, commits, and the
/// recovery of commits whose coordinator has failed.
///
/// A coordinator stores nothing. Any number of them may work on one attempt at once, because the
/// deciding shard's log makes the only decision.
///
/// The invariants that are checked here concern only a coordinator's own records. What a shard
/// answers is never asserted: other coordinators may have changed that shard in the meantime.
///
/// Gray and Lamport, Consensus on Transaction Commit (2006); Samaras et al., Two-Phase Commit
/// Optimizations (1993), for the last agent; Corbett et al., Spanner (2012), for commit wait.
@NullMarked
package io.capstan.transaction.coordinator;

import org.jspecify.annotations.NullMarked;
