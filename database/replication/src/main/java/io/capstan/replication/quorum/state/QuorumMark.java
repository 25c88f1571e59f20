package io.capstan.replication.quorum.state;

import io.capstan.kernel.trace.CoverageMark;

/// What the replicas of quorum tables must do at least once in a test campaign. The simulator
/// prints these names.
public enum QuorumMark implements CoverageMark {
    /// A write was acknowledged by enough replicas before all held it.
    WRITE_ACKNOWLEDGED_EARLY,
    /// Too few replicas acknowledged a write before its deadline.
    WRITE_UNKNOWN,
    /// The newest timestamp was found before a write to a linearizable table.
    WRITE_PRECEDED,
    /// A proposer met a higher ballot.
    BALLOT_OVERTAKEN,
    /// A repeated write to a register got its original result.
    CHANGE_REPEATED,
    /// No majority agreed on a register in time.
    ROUND_UNDECIDED,
    /// A read proposed a register's value again under a ballot.
    READ_FINISHED_ROUND,
    /// Too few replicas were known to be alive: refused at once.
    REFUSED_TOO_FEW_ALIVE,
    /// All digests matched the rows.
    DIGESTS_AGREED,
    /// A digest differed, and the full rows were requested.
    DIGEST_DISAGREED,
    /// A read repaired a replica before it was answered.
    READ_REPAIRED,
    /// A replica did not answer in time and another one was asked.
    READ_SPECULATED,
    /// A read was widened to prove its level.
    READ_WIDENED,
    /// The mutations held proved a session level.
    PROVEN_BY_EVENTS,
    /// Closed timestamps proved a level.
    PROVEN_BY_TIME,
    /// No set of replicas could prove the level.
    READ_UNPROVEN,
    /// Too few replicas answered a read before its deadline.
    READ_EXPIRED,
    /// A write was acknowledged with a spare in place of a replica that was away.
    WRITE_KEPT_BY_SPARE,
    /// Every replica held the hints of a spare, and the spare removed them.
    SPARE_EMPTIED,
    /// A spare restarted with hints that it still had to send.
    SPARE_RECOVERED,
    /// A spare dropped a hint that was too old for any replica to accept.
    SPARE_GAVE_UP,
    /// A hint was sent to a replica that had missed a write.
    HINT_HANDED,
    /// A replica fetched mutations that it lacked.
    MUTATIONS_FETCHED,
    /// Two replicas reported the same mutations to each other.
    REPLICAS_AGREED,
    /// A write left concurrent values side by side.
    SIBLINGS_KEPT,
    /// A row had as many concurrent values as it may.
    SIBLINGS_FULL,
    /// A client's context named writes that had not reached this replica.
    CONTEXT_AHEAD,
    /// Every member was known to hold a mutation.
    HELD_EVERYWHERE,
    /// A write or a message was too old to accept.
    TOO_OLD,
    /// A replica restarted with mutations in its log that its store did not have.
    RECOVERED_FROM_LOG,
    /// A replica began a new epoch for its mutations after a restart.
    EPOCH_BEGUN,
    /// A change of members began: a new replica is catching up.
    MEMBERS_CHANGING,
    /// A change of members was completed.
    MEMBERS_CHANGED,
    /// A message from an earlier epoch was rejected.
    EARLIER_EPOCH_REFUSED,
    /// A replica compared all its rows with another member.
    MEMBER_COMPARED,
    /// A comparison of rows began because the rows of missing mutations were forgotten.
    MUTATIONS_FORGOTTEN,
    /// The rows of old mutations were forgotten although a member lacked those mutations.
    KEYS_FORGOTTEN
}
