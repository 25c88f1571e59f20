package io.capstan.server.port.network;

import io.capstan.kernel.port.Loops;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// The port [Loops] on real threads. The host's loop asks the others for help, and each takes the
/// next task until none is left.
///
/// Invariant: the host waits only for tasks that have begun. So a loop that is busy with its
/// connections delays no turn.
final class SharedTurns implements Loops {
    /// Waking a thread takes about as long as this much work.
    private static final int MIN_SIZE_PER_LOOP = 8;

    /// For tests: other loops help with every phase of several tasks, so that a light load meets
    /// the races of a heavy one.
    private final boolean lendsSmallPhases = Boolean.getBoolean("capstan.test.lendSmallPhases");

    /// The host waits this long for the last tasks before it sleeps.
    private static final long SPIN_NANOS = SlowCores.ARE_ON ? 0 : 20_000;

    private final List<OtherLoop> others;
    private volatile Phase current = new Phase(List.of());
    private int nextToAsk;

    /// `otherLoops`: all but the host's.
    SharedTurns(List<? extends Executor> otherLoops) {
        others = otherLoops.stream().map(OtherLoop::new).toList();
    }

    @Override
    public int count() {
        return 1 + others.size();
    }

    @Override
    public LongUnaryOperator newCounter() {
        return new AtomicLong()::addAndGet;
    }

    @Override
    public void runAll(List<? extends Task> tasks) {
        int wanted = wantedLoops(tasks);
        if (wanted == 0) {
            tasks.forEach(Task::run);
            return;
        }
        SlowCores.catchUp();
        Phase phase = new Phase(tasks);
        current = phase;
        for (int left = others.size(); left > 0 && wanted > 0; left--) {
            nextToAsk = (nextToAsk + 1) % others.size();
            if (others.get(nextToAsk).ask()) wanted--;
        }
        phase.work();
        phase.awaitEnd();
    }

    /// No help makes a phase shorter than its largest task.
    private int wantedLoops(List<? extends Task> tasks) {
        if (lendsSmallPhases) return tasks.size() - 1;
        int sum = 0;
        int largest = 0;
        for (Task task : tasks) {
            sum += task.size();
            largest = Math.max(largest, task.size());
        }
        return Math.min(tasks.size() - 1, (sum - largest) / MIN_SIZE_PER_LOOP);
    }

    private final class OtherLoop {
        private final Executor loop;
        private final AtomicBoolean isAsked = new AtomicBoolean();

        OtherLoop(Executor loop) {
            this.loop = loop;
        }

        /// False if it has not come since it was last asked; so a busy loop collects no requests.
        boolean ask() {
            if (!isAsked.compareAndSet(false, true)) return false;
            loop.execute(this::help);
            return true;
        }

        private void help() {
            SlowCores.catchUp();
            isAsked.set(false);
            current.work();
        }
    }

    private static final class Phase {
        private final Thread host = Thread.currentThread();
        private final List<Task> tasks;
        private final AtomicInteger next = new AtomicInteger();
        private final AtomicInteger unfinished;
        private volatile @Nullable Throwable failure;

        Phase(List<? extends Task> tasks) {
            this.tasks = List.copyOf(tasks);
            unfinished = new AtomicInteger(tasks.size());
        }

        void work() {
            for (int i = next.getAndIncrement(); i < tasks.size(); i = next.getAndIncrement()) {
                try {
                    tasks.get(i).run();
                    SlowCores.catchUp();
                } catch (Throwable e) {
                    failure = e;
                }
                if (unfinished.decrementAndGet() == 0) LockSupport.unpark(host);
            }
        }

        /// Also after a failure: the node must not close its store under a running task.
        void awaitEnd() {
            long startNanos = System.nanoTime();
            while (unfinished.get() > 0) {
                if (System.nanoTime() - startNanos < SPIN_NANOS) Thread.onSpinWait();
                else LockSupport.park(this);
            }
            if (failure instanceof RuntimeException broken) throw broken;
            if (failure instanceof Error error) throw error;
            if (failure != null) throw new IllegalStateException(failure);
        }
    }
}
