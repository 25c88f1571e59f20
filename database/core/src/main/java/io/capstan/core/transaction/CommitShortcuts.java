package io.capstan.core.transaction;

/// What makes a small commit cheaper. Each needs cluster version 14. The client chooses them, so
/// that all coordinators of an attempt run the same protocol.
///
/// - `byVotes`: over several shards it takes one round, in place of two phases.
/// - `briefOutcome`: shards may forget the commit after [TransactionLimits#BRIEF_RETENTION].
public record CommitShortcuts(boolean byVotes, boolean briefOutcome) {
    public static final CommitShortcuts NONE = new CommitShortcuts(false, false);
    public static final CommitShortcuts VOTES = new CommitShortcuts(true, false);
    public static final CommitShortcuts ALL = new CommitShortcuts(true, true);

    public CommitShortcuts withoutVotes() {
        return new CommitShortcuts(false, briefOutcome);
    }
}
