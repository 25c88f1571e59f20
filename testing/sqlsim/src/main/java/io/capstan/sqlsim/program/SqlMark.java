package io.capstan.sqlsim.program;

import io.capstan.kernel.trace.CoverageMark;

/// What a campaign of the SQL workload must have committed at least once.
public enum SqlMark implements CoverageMark {
    TRANSFER,
    TRANSFER_UNDER_TABLE_LOCK,
    APPEND,
    APPEND_UNDER_ADVISORY_LOCK,
    KEY_MOVED,
    CHILD_INSERTED,
    PARENT_DELETED,
    CONSTRAINT_VALIDATED,
    SEQUENCE_USED,
    EVENT_LOGGED,
    RAN_ON_LOOP,
    TABLE_REPLACED,
    COLUMN_REPLACED,
    TABLE_REWRITTEN,
    INDEX_BUILT,
    INDEX_BUILT_CONCURRENTLY,
    INDEX_REBUILT_CONCURRENTLY,
    TABLE_LOADED,
    TABLE_RELOADED,
    RESTORED,
    DATABASE_SWAPPED,
    COUNTED_AT_SHARDS,
    AUDITED
}
