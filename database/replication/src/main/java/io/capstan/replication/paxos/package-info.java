/// Multi-Paxos: a stable leader has one value chosen for each slot of a log, and slots apply in
/// order. Lamport, "Paxos Made Simple" (2001), with the quorums of Howard, Malkhi and Spiegelman,
/// "Flexible Paxos" (2016).
///
/// Applying, reads, leases, closed time, batching, snapshots and the steps of a change of members
/// are those of [io.capstan.replication.log].
///
/// | part | subject |
/// | --- | --- |
/// | [PaxosReplica], [PaxosState], [OpenSlotLoader] | inputs, and what an acceptor stores |
/// | [Proposer], [PhaseOne], [RecoveredSlots] | winning a ballot, and what to propose then |
/// | [Promises], [Acceptor] | both phases at an acceptor |
/// | [PhaseTwo], [ProposalWindow] | choosing slots |
/// | [QuorumSystem], [PaxosRules] | sizes and grids |
///
/// # Invariants
///
/// 1. A ballot has one leader, which proposes one value per slot.
/// 2. A slot is *chosen* when a quorum of phase two has durably accepted it in one ballot, and
///    *committed* when all before it are chosen too. Only committed slots are applied.
/// 3. Every later leader proposes the same values and timestamps for all committed slots.
/// 4. Timestamps rise from slot to slot, and no command gets one at or below a closed timestamp.
/// 5. A lease rests on a quorum of phase two, which every phase one meets.
/// 6. One change of members runs at a time, in two slots. The first needs the old and the new
///    voters. The second shows the new voters that the first is chosen; only then may the old ones
///    leave. Phase one covers every configuration with open slots.
///
/// # Transition table
///
/// | role | input | condition | next | effect |
/// | --- | --- | --- | --- | --- |
/// | any | higher ballot | not a pre-vote; no prepare that a lease forbids | Follower | promise durable before any answer |
/// | Follower | election timer | voter, disk healthy, not just restarted | PreCandidate | asks for pre-votes |
/// | PreCandidate | quorums would promise | | PhaseOne | ballot + 1; prepares all open slots |
/// | Follower | TimeoutNow | as for the timer | PhaseOne | acceptors ignore the lease |
/// | PhaseOne | promise | shows another configuration | PhaseOne | asks its voters too |
/// | PhaseOne | quorums have promised | own promise durable | Leader | proposes recovered values, no-ops for gaps, and a first no-op |
/// | PreCandidate, PhaseOne | election timer | | PreCandidate | asks again |
/// | Leader | no quorum heard for an election timeout | | Follower | pending commands: unknown |
@NullMarked
package io.capstan.replication.paxos;

import org.jspecify.annotations.NullMarked;
