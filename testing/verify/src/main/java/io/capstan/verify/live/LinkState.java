package io.capstan.verify.live;

import io.capstan.verify.plan.LinkFault;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The state of one direction between two nodes, for all its connections, and the effect of its
/// faults. Thread-safe.
final class LinkState {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private Optional<LinkFault> fault = Optional.empty();
    private boolean closed;
    private long heldBytes;
    private long refusals;

    void set(Optional<LinkFault> now) {
        lock.lock();
        try {
            fault = now;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    Optional<LinkFault> fault() {
        lock.lock();
        try {
            return fault;
        } finally {
            lock.unlock();
        }
    }

    boolean refuses() {
        return fault().filter(m -> m instanceof LinkFault.Refusal).isPresent();
    }

    void close() {
        lock.lock();
        try {
            closed = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// Counts bytes that arrived; they count as held back while the link has a fault.
    void arrived(int bytes) {
        lock.lock();
        try {
            if (fault.isPresent()) heldBytes += bytes;
        } finally {
            lock.unlock();
        }
    }

    /// Waits until bytes that were read at `readNanos` may be delivered. Returns false if the
    /// connection must be closed instead.
    boolean awaitDelivery(int bytes, long readNanos) throws InterruptedException {
        lock.lock();
        try {
            while (!closed) {
                if (fault.isEmpty()) return true;
                long wait =
                        switch (fault.get()) {
                            case LinkFault.Refusal _ -> -1;
                            case LinkFault.Stall _ -> Long.MAX_VALUE;
                            case LinkFault.Delay(int millis) -> millis * 1_000_000L;
                            case LinkFault.RateLimit(int rate) -> bytes * 1_000_000_000L / rate;
                        };
                if (wait < 0) return false;
                long left = wait - (System.nanoTime() - readNanos);
                if (left <= 0) return true;
                changed.await(left, TimeUnit.NANOSECONDS);
            }
            return false;
        } finally {
            lock.unlock();
        }
    }

    void refused() {
        lock.lock();
        try {
            refusals++;
        } finally {
            lock.unlock();
        }
    }

    /// Bytes held back or dropped so far.
    long heldBytes() {
        lock.lock();
        try {
            return heldBytes;
        } finally {
            lock.unlock();
        }
    }

    /// Connections refused so far.
    long refusals() {
        lock.lock();
        try {
            return refusals;
        } finally {
            lock.unlock();
        }
    }
}
