/// Replication without a leader: every replica accepts writes in the order in which they arrive,
/// versions decide which of two values is the later one, and replicas exchange what they hold.
///
/// DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store" (2007), cited as *Dynamo*;
/// Lakshman and Malik, "Cassandra" (2010); mutation tracking is Cassandra's CEP-45.
///
/// # Reading order
///
/// [QuorumReplica] passes each input to the part that handles it, and [Reconfiguration] changes the
/// members (after Vertical Paxos). The parts are in the packages below this one. Each imports only
/// packages above it in this table:
///
/// | package | subject |
/// | --- | --- |
/// | `message` | what replicas send each other |
/// | `membership` | which replicas count, also while members change |
/// | `state` | the replica's own log, and what all its parts share |
/// | `handoff` | hints, and the spares that store them |
/// | `repair` | anti-entropy: replicas come to hold the same |
/// | `register` | rows with a consensus of their own (`conditional=on`) |
/// | `write` | coordinating a write: W of N |
/// | `read` | coordinating a read: R of N |
///
/// # Invariants
///
/// 1. *A mutation keeps its name forever.* Its coordinator numbers it without gaps within an epoch;
///    a new epoch begins at every start and is durable before any message with a number from it is
///    sent.
/// 2. *Nothing is acknowledged before it is durable*: not by a member, nor by a spare, nor by a
///    coordinator, whose own copy is always one of the W.
/// 3. *A read sees what its replica has acknowledged*: it waits until the store has applied that.
/// 4. *A mutation is held completely or not at all*; a row may be newer than the mutations held,
///    but never older.
/// 5. *What a read of R replicas has returned, R replicas hold*: if answers differ, they are
///    repaired before the read is answered.
/// 6. *Replicas that hold the same mutations hold the same rows*, whatever the order of arrival:
///    merging is commutative, associative and idempotent.
/// 7. *In a linearizable table, the writes to a row have one order*: the timestamp of a write is
///    later than those of all writes acknowledged before it began, and no read returns an older
///    state than an earlier read.
/// 8. *Epochs that are in force at the same time share the old members or the new ones*, and a
///    replica accepts nothing that was sent in an earlier epoch than its own.
///
/// [QuorumGroupInvariants] checks 1 over all replicas; clients can observe 5 to 8.
@NullMarked
package io.capstan.replication.quorum;

import org.jspecify.annotations.NullMarked;
