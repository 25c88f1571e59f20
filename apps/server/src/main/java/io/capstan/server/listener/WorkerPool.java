package io.capstan.server.listener;

import io.capstan.serving.session.PooledWork;
import io.capstan.serving.session.Priority;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Consumer;

/// Decides which work gets one of a bounded number of threads, and when.
///
/// There are `maxThreads` places for any work, and a reserve for each higher [Priority]. Work takes
/// the lowest free place that it may, and a place that becomes free goes to the highest priority.
///
/// Say all threads wait for a row that session S has locked. S holds a lock, so its next statement
/// takes a place of the first reserve. Other holders of locks may fill that reserve, and wait for
/// the row too; then S's `COMMIT` still has the second. If S needs another statement first, those
/// in the first reserve are preempted. So a full pool never keeps a lock from being released.
final class WorkerPool {
    /// The places of each reserve, unless the pool itself is smaller.
    private static final int RESERVE = 32;

    /// When work has waited this long for a reserve, what has run there as long is preempted.
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /// The places of one priority, and the work of that priority that has none.
    private record Lane(int places, SequencedSet<Work> running, SequencedSet<Work> waiting) {
        boolean isFull() {
            return running.size() >= places;
        }
    }

    private final List<Lane> lanes;
    private final WorkerThreads threads;

    WorkerPool(String name, int maxThreads) {
        lanes =
                Arrays.stream(Priority.values())
                        .map(priority ->
                                priority == Priority.ORDINARY
                                        ? maxThreads
                                        : Math.min(RESERVE, maxThreads))
                        .map(places ->
                                new Lane(places, new LinkedHashSet<>(), new LinkedHashSet<>()))
                        .toList();
        threads = new WorkerThreads(name, lanes.stream().mapToInt(Lane::places).sum());
    }

    synchronized boolean isFull() {
        return lanes.getFirst().isFull();
    }

    synchronized int busyThreads() {
        return lanes.stream().mapToInt(lane -> lane.running().size()).sum();
    }

    synchronized int waiting() {
        return lanes.stream().mapToInt(lane -> lane.waiting().size()).sum();
    }

    /// `whenDone` runs on the same thread, once the work counts as done.
    synchronized PooledWork submit(
            Priority priority, Consumer<PooledWork> action, Runnable whenDone) {
        Work work = new Work(action, whenDone);
        int rank = rank(priority);
        for (int lane = 0; lane <= rank; lane++) {
            if (lanes.get(lane).isFull()) continue;
            place(work, lane);
            return work;
        }
        lanes.get(rank).waiting().add(work);
        return work;
    }

    private static int rank(Priority priority) {
        return switch (priority) {
            case ORDINARY -> 0;
            case AWAITED -> 1;
            case URGENT -> 2;
        };
    }

    private void place(Work work, int lane) {
        work.sinceNanos = System.nanoTime();
        lanes.get(lane).running().add(work);
        threads.execute(() -> work.run(lane));
    }

    private synchronized void leave(Work work, int lane) {
        lanes.get(lane).running().remove(work);
        for (int rank = lanes.size() - 1; rank >= lane; rank--) {
            if (lanes.get(rank).waiting().isEmpty()) continue;
            place(lanes.get(rank).waiting().removeFirst(), lane);
            return;
        }
    }

    private synchronized boolean remove(Work work) {
        return lanes.stream().anyMatch(lane -> lane.waiting().remove(work));
    }

    /// Preempts at most as much work as is waiting, the newest first.
    synchronized void preemptIfStarved(long nowNanos) {
        for (Lane reserve : lanes.subList(1, lanes.size())) {
            if (reserve.waiting().isEmpty() || !reserve.waiting().getFirst().isOld(nowNanos))
                continue;
            reserve.running().reversed().stream()
                    .filter(work -> work.isOld(nowNanos))
                    .limit(reserve.waiting().size())
                    .forEach(work -> work.isPreempted = true);
        }
    }

    /// Idle threads end. Work that was submitted still runs.
    void close() {
        threads.close();
    }

    private final class Work implements PooledWork {
        private final Consumer<PooledWork> action;
        private final Runnable whenDone;

        /// When it began to wait, or got its place.
        private long sinceNanos = System.nanoTime();

        private volatile boolean isDone;
        private volatile boolean isPreempted;

        Work(Consumer<PooledWork> action, Runnable whenDone) {
            this.action = action;
            this.whenDone = whenDone;
        }

        void run(int lane) {
            try {
                action.accept(this);
            } finally {
                leave(this, lane);
                isDone = true;
                whenDone.run();
            }
        }

        boolean isOld(long nowNanos) {
            return nowNanos - sinceNanos >= PATIENCE.toNanos();
        }

        @Override
        public boolean isDone() {
            return isDone;
        }

        @Override
        public boolean withdraw() {
            return remove(this);
        }

        @Override
        public boolean isPreempted() {
            return isPreempted;
        }
    }
}
