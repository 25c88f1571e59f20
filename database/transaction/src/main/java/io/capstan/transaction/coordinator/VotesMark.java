package io.capstan.transaction.coordinator;

import io.capstan.kernel.trace.CoverageMark;

/// What a long campaign of commits by votes must have done at least once.
public enum VotesMark implements CoverageMark {
    /// A coordinator asks the shards for binding votes.
    BINDING_VOTES_REQUESTED,
    /// A coordinator has all votes after one round.
    COMMITTED_IN_ONE_ROUND,
    /// An inquiry found all votes.
    INQUIRY_FOUND_ALL_VOTES,
    /// A voter knew that the attempt had committed.
    INQUIRY_FOUND_COMMIT,
    /// A voter had not voted, and never will.
    INQUIRY_FOUND_NO_VOTE,
    /// A voter did not answer, and the attempt stayed in doubt.
    INQUIRY_LACKED_ANSWER
}
