package io.capstan.replication.pbft;

import io.capstan.kernel.trace.CoverageMark;

/// What PBFT replicas must do at least once in a test campaign.
enum PbftMark implements CoverageMark {
    REQUEST_FORWARDED,
    BATCH_COMMITTED,
    BATCH_ACCEPTED_ON_TRUST,
    BATCH_DISPLACED,
    BATCH_FETCHED,
    READ_ORDERED,
    LATE_REQUEST_ANSWERED,
    VIEW_CHANGE_STARTED,
    VIEW_ENTERED,
    VIEW_KEPT_PREPARED_BATCH,
    HISTORY_RECEIVED,
    LOG_REPLAYED,
    CHECKPOINT_COMPACTED,
    CERTIFIED_SNAPSHOT_INSTALLED,
    EPOCH_ENTERED
}
