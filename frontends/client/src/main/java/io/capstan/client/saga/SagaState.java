package io.capstan.client.saga;

/// How far a saga has come, in the words of the cluster's other jobs. The position of a constant is
/// stored.
public enum SagaState {
    RUNNING,
    /// No node works on it until somebody resumes or compensates it.
    PAUSED,
    /// Somebody has asked to compensate it, and its compensations run.
    CANCELLING,
    /// A step has failed or the deadline has passed, and its compensations run.
    FAILING,
    /// All steps have taken effect.
    DONE,
    /// It was compensated on request.
    CANCELLED,
    /// It was compensated after a failure.
    FAILED;

    public boolean hasEnded() {
        return this == DONE || this == CANCELLED || this == FAILED;
    }
}
