/// Raft, complete: a leader orders commands in a log that a majority holds durably.
///
/// Diego Ongaro, "Consensus: Bridging Theory and Practice" (2014), cited as *thesis*; Ongaro and
/// Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), cited as *paper*.
///
/// # Reading order
///
/// [RaftReplica] adds [Election] (thesis 3.4, 3.6.1, 9.6) to the parts in
/// [io.capstan.replication.log], which do everything else.
///
/// [MemoryReplica] is the replica of a table with `durability=memory`. Its [Refill] and
/// [ResetElection] replace the disk.
///
/// # Invariants
///
/// 1. *Election safety.* At most one leader per term: one vote per term and replica, durable before
///    it is sent.
/// 2. *Leader append-only.* A leader never removes entries of its log.
/// 3. *Log matching.* If two logs have an entry with the same index and term, it is the same entry,
///    and the logs are equal before it.
/// 4. *Leader completeness.* A leader's log contains every committed entry: votes go only to logs
///    that are at least as up to date, and only entries of the leader's own term are committed by
///    counting.
/// 5. *State machine safety.* At a given index all replicas apply the same entry, in order, once,
///    and only when it is durable there.
/// 6. *Nothing is acknowledged before it is durable*; a leader counts itself only up to what its
///    own disk holds.
/// 7. *The promise.* A replica that hears from a leader votes for no other one for an election
///    timeout. A replica that restarts has forgotten from whom it heard, and votes for nobody for
///    the same time. Leases are shorter than the promise by twice the drift of clocks.
/// 8. *One change of members at a time*, in force as soon as it is appended, rolled back with its
///    entry.
/// 9. Timestamps rise along the log; no entry gets one at or below a closed timestamp.
///
/// `LogGroupInvariants` checks 1 and 3 to 5 over all replicas; [RaftReplica#checkInvariants] checks
/// what one replica can see of the others.
///
/// # Transition table
///
/// | role | input | condition | next | effect |
/// | --- | --- | --- | --- | --- |
/// | any | newer term | not a pre-vote; not a vote request that the promise forbids | Follower | term durable before any answer |
/// | any | older term | from a leader or candidate | same | sends its own term |
/// | Follower | election timer | voter, disk healthy, an election timeout since the restart | PreCandidate | asks for pre-votes |
/// | PreCandidate | majority would vote | | Candidate | term + 1, own vote persisted, asks for votes |
/// | PreCandidate, Candidate | election timer | | PreCandidate | asks again |
/// | PreCandidate, Candidate | majority refuses | | Follower | waits |
/// | PreCandidate, Candidate | leader of this term | | Follower | follows it |
/// | Candidate | majority, own vote durable | | Leader | no-op, a heartbeat round |
/// | Follower | TimeoutNow | as for the timer | Candidate | no pre-vote; voters ignore the promise |
/// | Leader | no majority heard for an election timeout | | Follower | pending commands: unknown |
/// | Leader | disk stalls, node stops, or it was removed | somebody answers | Follower | TimeoutNow to the longest log |
/// | Leader | idle, all members quiescent | | same, quiescent | no timer |
/// | any, quiescent | request, message, node suspected | | same | follower: a full timeout; leader: a round |
///
/// Each row, each limit and each branch that is easily wrong has a mark in [RaftMark] or `LogMark`.
@NullMarked
package io.capstan.replication.raft;

import org.jspecify.annotations.NullMarked;
