/// Primary-backup replication: the system group appoints a primary for each epoch, and records
/// which replicas are in sync with it. The primary waits for all of those, not for a majority, so
/// f+1 replicas survive f failures.
///
/// Lamport, Malkhi and Zhou, "Vertical Paxos and Primary-Backup Replication" (2009); Lin, Yang,
/// Zhang and Zhou, "PacificA" (2008).
///
/// The log, its shipping, reads, snapshots and changes of members are those of `replication.log`,
/// whose *term* is the epoch here. The members are in the log, but safety rests only on the
/// [EpochRow], which replicas change by compare-and-set.
///
/// | part | subject |
/// | --- | --- |
/// | [Takeover], [Promotion] | from a silent primary to the next one |
/// | [InSyncSet], [Backups] | who is in sync |
/// | [CommitRule] | what `ack` means |
/// | [Divergence], [SessionReads] | after a failover has lost writes |
/// | [PrimaryBackupRules], [PrimaryBackupCard] | options and guarantees |
///
/// # Invariants
///
/// 1. Every replica of the in-sync set holds every stable entry durably. A replica that has lost
///    its disk returns under another id, which no row names.
/// 2. Only a replica of the set becomes primary.
/// 3. *Fencing.* An old primary needs its successor for every stable entry and every heartbeat
///    round, and cannot drop it, because its compare-and-set fails.
/// 4. The lease comes from the backups, as in PacificA. So a shard whose set is healthy works
///    without the system group.
///
/// # Transition table
///
/// | role | input | condition | effect |
/// | --- | --- | --- | --- |
/// | any | newer epoch, in a row or message | | becomes a backup; pending commands: unknown |
/// | backup | election timer | in sync, nobody hears the primary | proposes itself for the next epoch |
/// | backup | TimeoutNow | in sync | the same, and will not wait for the lease |
/// | backup | row names it | epoch durable, promise ended | becomes primary |
/// | primary | backup is silent, lags or stops | `min_in_sync` voters are left | proposes to drop it |
/// | primary | all backups are silent | | first writes the row unchanged |
/// | primary | voter has caught up | | waits for it, then proposes to add it |
/// | primary | heartbeat timer | a needed change stays open | steps down |
/// | primary | node stops, disk stalls | all that is committed is stable | hands over to a backup in sync |
@NullMarked
package io.capstan.replication.primarybackup;

import org.jspecify.annotations.NullMarked;
