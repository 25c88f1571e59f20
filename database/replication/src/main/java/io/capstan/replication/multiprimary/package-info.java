/// Replication in which every replica is a primary: it accepts a write alone, and delivers the
/// writes of the others in causal order. Concurrent writes to a row are merged as in quorum tables.
///
/// Petersen et al., "Flexible Update Propagation for Weakly Consistent Replication" (1997); Terry
/// et al., "Session Guarantees for Weakly Consistent Replicated Data" (1994).
///
/// # Reading order
///
/// | types | subject |
/// | --- | --- |
/// | [VersionVector], [Delivery], [DeliveryLog] | a replica's log, and which writes it amounts to |
/// | [LocalWrites], [CausalDelivery] | a write: accepted here, then delivered elsewhere |
/// | [Reports], [MemberProgress] | what the members know of each other |
/// | [CatchUp], [CatchUpSource], [RowComparison], [LogRetention] | getting missed writes, from bounded logs or from rows |
/// | [LocalReads], [ReadProof], [SessionPast], [RowDependencies] | reads, and causality across shards |
/// | [CountedAnswers] | requests that name more than one replica |
/// | [TombstoneRelease] | when deletions may be removed |
/// | [Reconfiguration] | changing members without losing a write |
///
/// # Invariants
///
/// 1. *Nobody learns of a write before it is durable at its origin.*
/// 2. *A replica that holds a write holds all that its origin held before.* So one version vector
///    describes it, and there are no gaps.
/// 3. *Replicas that hold the same writes hold the same rows*, unless a comparison is unfinished.
/// 4. *A session that reads a row inherits all that the row's writers had seen*, in every shard.
/// 5. *A replica leaves only after a remaining one holds all its writes*, unless its data are lost.
/// 6. *A deletion stays until no write that it replaces can arrive.*
///
/// [MultiPrimaryGroupInvariants] checks 1 and 2; clients can observe 3 to 6.
@NullMarked
package io.capstan.replication.multiprimary;

import org.jspecify.annotations.NullMarked;
