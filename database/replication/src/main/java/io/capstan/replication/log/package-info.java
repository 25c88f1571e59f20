/// The parts that protocols with a leader and a log share. It imports no protocol.
///
/// [LogReplica] passes each input to the part that handles it, and lists what a protocol decides. A
/// protocol that orders its entries in another way can use [Applier] and [SnapshotReceiver] alone.
/// [Role], [LogState] and [EntryLog] are shared by all parts. A *term* is whatever numbers the
/// leaders of a protocol: a term, a ballot or an epoch.
///
/// The *thesis* is Diego Ongaro, "Consensus: Bridging Theory and Practice" (2014).
///
/// | part | subject | thesis |
/// | --- | --- | --- |
/// | [ElectionTimer], [Leadership], [VoteCounter] | timeouts, the promise to a leader, changes of role | 3.4, 4.2.3, 6.2 |
/// | [Heartbeats], [Lease] | rounds, check-quorum, the lease | 6.2, 6.4, 6.4.1 |
/// | [LogReplication], [Progress] | the leader's log, and how it reaches the members | 3.5, 3.6.2, 10.2.1 |
/// | [AppendHandler] | how a follower handles appends | 3.5 |
/// | [Applier] | from committed to applied, compaction | 3.5, 5.1 |
/// | [Reads], [ReadIndex], [ForwardedReadIndex], [ClosedTimestamp], [DigestReads] | reads without the log | 6.4 |
/// | [ReadEvidence] | which replicas confirm an answer | |
/// | [SnapshotSender], [SnapshotStream], [SnapshotReceiver] | state instead of entries | 5.3 |
/// | [Reconfiguration], [ConfigurationChange], [MembershipRequest], [ConfigurationHistory] | members | 4 |
/// | [LeadershipTransfer] | leadership transfer | 3.10 |
/// | [Quiescence] | idle shards without timers | |
@NullMarked
package io.capstan.replication.log;

import org.jspecify.annotations.NullMarked;
