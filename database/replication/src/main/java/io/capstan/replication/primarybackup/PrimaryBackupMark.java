package io.capstan.replication.primarybackup;

import io.capstan.kernel.trace.CoverageMark;

/// What primary-backup replicas must do at least once in a test campaign.
enum PrimaryBackupMark implements CoverageMark {
    // Failover.
    TAKEOVER_PROPOSED,
    TAKEOVER_OBJECTED,
    TAKEOVER_NOT_IN_SYNC,
    PROMOTED,
    PROMOTION_AWAITS_LEASE,
    PASSED_TO_LONGER_LOG,
    FENCED_BY_ROW,

    // The in-sync set.
    LINK_CHECKED,
    BACKUP_DROPPED,
    BACKUP_KEPT_FOR_MINIMUM,
    BACKUP_REJOINED,
    DROPPED_BELOW_MINIMUM,
    WRITE_REFUSED_TOO_FEW,

    // Lost writes.
    ACKNOWLEDGED_AHEAD,
    DIVERGED,
    SESSION_TOLD_OF_LOSS
}
