package io.capstan.core.quorum;

/// The result of a vote: enough yes, too many no, or undecided.
public enum VoteResult {
    WON,
    LOST,
    PENDING
}
