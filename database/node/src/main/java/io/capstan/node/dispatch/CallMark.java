package io.capstan.node.dispatch;

import io.capstan.kernel.trace.CoverageMark;

/// What a long campaign must have done at least once with [LeaderCalls].
public enum CallMark implements CoverageMark {
    READ_BY_CALL,
    LOCK_BY_CALL,

    /// A waiter was answered under the same rules, in the turn that applied the holder's commit.
    LOCK_PASSED_WITHIN_TURN
}
