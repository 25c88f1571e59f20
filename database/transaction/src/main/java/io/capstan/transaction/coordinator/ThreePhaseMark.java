package io.capstan.transaction.coordinator;

import io.capstan.kernel.trace.CoverageMark;

/// What a long campaign of three-phase commits must have done at least once.
public enum ThreePhaseMark implements CoverageMark {
    /// A coordinator asks the shards to prepare and vote.
    VOTES_REQUESTED,
    /// A coordinator with all votes, or an elected ballot, proposes an outcome.
    OUTCOME_PROPOSED,
    /// A coordinator committed without an election.
    COMMITTED_IN_FIRST_BALLOT,
    /// A coordinator told its client "aborted".
    ABORT_REPORTED,
    /// A voter that had waited too long began the termination protocol.
    TERMINATION_BY_VOTER,
    /// An elected ballot found a pre-commit, and committed.
    TERMINATION_COMMITTED,
    /// An elected ballot pre-aborted in a quorum.
    TERMINATION_ABORTED,
    /// An elected ballot decided while the first voter, which would decide a two-phase commit, had
    /// not answered it.
    TERMINATED_WITHOUT_FIRST_VOTER,
    /// A voter knew that the attempt had committed.
    TERMINATION_FOUND_COMMIT,
    /// A voter had not voted, or knew that the attempt was aborted.
    TERMINATION_FOUND_NO_VOTE,
    /// Too few voters answered, and the attempt stayed in doubt.
    TERMINATION_LACKED_QUORUM,
    /// A voter followed a later ballot.
    BALLOT_OVERTAKEN,
    /// A part before the last one failed.
    EARLY_PART_FAILED
}
