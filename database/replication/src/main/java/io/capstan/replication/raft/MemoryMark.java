package io.capstan.replication.raft;

import io.capstan.kernel.trace.CoverageMark;

/// What the replicas of memory tables must do at least once in a campaign.
public enum MemoryMark implements CoverageMark {
    REFILLED,
    VOTE_WITHHELD_UNTIL_REFILLED,
    RESET_AFTER_A_MAJORITY_RESTARTED,
    RESET_AFTER_WAITING,
    SURVIVOR_GAVE_UP_ITS_ROWS,
    MEMORY_LOG_TRIMMED
}
