/// Practical Byzantine Fault Tolerance: 3f + 1 replicas agree on one order while f of them lie.
/// Start with `PbftReplica`.
///
/// | phase | a replica | where |
/// | --- | --- | --- |
/// | request | gets it from a router, like all voters | `RequestPool`, `Reads` |
/// | confirmed | knows that f + 1 have it; the primary may propose it | `RequestExchange` |
/// | pre-prepare | checks the primary's batch, writes it, sends PREPARE | `Ordering` |
/// | prepared | has 2f + 1 PREPAREs, writes that, sends COMMIT | `Ordering`, `Slots` |
/// | committed | has 2f + 1 COMMITs, executes the batch, answers | `Commitment`, `Execution` |
/// | stable | knows that 2f + 1 hold the batch, moves its watermarks | `Commitment` |
/// | view change | has 2f + 1 suspicions, sends a signed report | `Suspicion`, `ViewChanges` |
/// | behind | fetches what f + 1 vouch for | `CatchUp`, `SnapshotReceiver` |
/// | new members | commits them, and begins their epoch | `MemberChanges`, `Commitment` |
///
/// It differs from the paper in these ways:
///
/// - Batches form a hash chain. So a digest stands for a whole history, every batch is a
///   checkpoint, and a new view has no gaps to fill.
/// - One message carries all open votes of a replica, and replaces the one before.
/// - Votes are durable before they are sent, so a crash does not count as a fault.
/// - Requests have no authenticators. That a router has sent one to the replica, or to f + 1
///   others, is its proof.
/// - Nobody keeps a digest of the state. A snapshot is opened on request, after the same batch
///   everywhere, and certified chunk by chunk.
///
/// Castro and Liskov, "Practical Byzantine Fault Tolerance and Proactive Recovery" (2002).
@NullMarked
package io.capstan.replication.pbft;

import org.jspecify.annotations.NullMarked;
