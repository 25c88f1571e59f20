package io.capstan.verify.live;

import io.capstan.core.request.Outcome;
import io.capstan.core.time.HybridTime;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;
import io.capstan.recording.operation.WorkloadRequests;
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

    public void end(StartedOperation what, Outcome outcome, int attempts) {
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

    /// Records the commit of a transaction whose program ran `runs` times.
    void endCommitted(StartedOperation what, String result, int runs) {
        lock.lock();
        try {
            what.operation.complete(
                    ClientOperation.Result.OK, Optional.of(result), HybridTime.ZERO, now());
            runHistory.end(what.number, "", runs);
            ended++;
            succeeded++;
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
