package io.capstan.transaction.participant;

import io.capstan.kernel.trace.CoverageMark;

/// What a long campaign must have done at least once with [FinishingParts].
public enum PassedLockMark implements CoverageMark {
    /// The next holder of a lock got a committed value that was not written yet.
    LOCK_PASSED_BEFORE_FINISH
}
