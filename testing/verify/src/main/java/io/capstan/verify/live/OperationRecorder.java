package io.capstan.verify.live;

import io.capstan.core.request.NodeOutcome;
import io.capstan.core.time.HybridTime;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;
import io.capstan.recording.operation.WorkloadRequests;
import io.capstan.verify.live.wire.WireFailure;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/// Records the operations of all clients, and provides the run's clock: nanoseconds since the run
/// began. Thread-safe.
///
/// An operation's start is recorded before it is sent, and its end after its response arrived. The
/// clock is read under the same lock.
public final class OperationRecorder {
    /// The numbers of operations begun, ended and succeeded so far.
    record OperationProgress(long begun, long ended, long succeeded) {
        long underWay() {
            return begun - ended;
        }
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final RunHistory runHistory = new RunHistory();
    private final long origin = System.nanoTime();
    private long begun;
    private long ended;
    private long succeeded;

    public long now() {
        return System.nanoTime() - origin;
    }

    public long newProcess() {
        lock.lock();
        try {
            return runHistory.newProcess();
        } finally {
            lock.unlock();
        }
    }

    /// An operation whose start is recorded.
    public record StartedOperation(int number, ClientOperation operation) {}

    /// Records the start of an operation; `make` receives the current time.
    public StartedOperation begin(Function<Long, ClientOperation> make) {
        lock.lock();
        try {
            begun++;
            ClientOperation operation = make.apply(now());
            return new StartedOperation(runHistory.begin(operation), operation);
        } finally {
            lock.unlock();
        }
    }

    public void end(StartedOperation what, NodeOutcome outcome, int attempts) {
        lock.lock();
        try {
            String reason = WorkloadRequests.applyOutcome(what.operation, outcome, now());
            runHistory.end(what.number, reason, attempts);
            ended++;
            if (what.operation.result() == ClientOperation.Result.OK) succeeded++;
        } finally {
            lock.unlock();
        }
    }

    void end(StartedOperation what, WireFailure failure) {
        end(
                what,
                failure.isUnknown()
                        ? ClientOperation.Result.UNKNOWN
                        : ClientOperation.Result.REFUSED,
                Optional.empty(),
                failure.reason(),
                1);
    }

    /// Records an answer that has no version.
    void end(
            StartedOperation what,
            ClientOperation.Result result,
            Optional<String> value,
            String reason,
            int attempts) {
        lock.lock();
        try {
            what.operation.complete(result, value, HybridTime.ZERO, now());
            runHistory.end(what.number, reason, attempts);
            ended++;
            if (result == ClientOperation.Result.OK) succeeded++;
        } finally {
            lock.unlock();
        }
    }

    /// Marks the point after which nothing is written.
    public void markQuiescent() {
        lock.lock();
        try {
            runHistory.markQuiescent(now());
        } finally {
            lock.unlock();
        }
    }

    boolean isFull() {
        lock.lock();
        try {
            return runHistory.isFull();
        } finally {
            lock.unlock();
        }
    }

    OperationProgress count() {
        lock.lock();
        try {
            return new OperationProgress(begun, ended, succeeded);
        } finally {
            lock.unlock();
        }
    }

    /// The history; call this only after all clients have ended.
    public RunHistory chronicle() {
        return runHistory;
    }
}
