package io.capstan.saga.engine.step;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Limits how many tasks of one kind run at once. The others wait in turn and hold no thread. Their
/// number is bounded by that of the node's sagas.
public final class Lanes {
    private static final class Lane {
        final Deque<Consumer<Runnable>> waiting = new ArrayDeque<>();
        int running;
    }

    private final Executor threads;
    private final int width;
    private final Map<String, Lane> lanes = new TreeMap<>();
    private boolean closed;

    /// Each lane runs `width` tasks at once.
    public Lanes(Executor threads, int width) {
        this.threads = threads;
        this.width = width;
    }

    /// Runs a task that may wait.
    public void run(Runnable task) {
        run("", task);
    }

    void run(String lane, Runnable task) {
        start(
                lane,
                release -> {
                    try {
                        task.run();
                    } finally {
                        release.run();
                    }
                });
    }

    /// Starts a task that keeps its place in the named lane until it runs what it is given.
    void start(String name, Consumer<Runnable> task) {
        synchronized (this) {
            if (closed) return;
            Lane lane = lanes.computeIfAbsent(name, _ -> new Lane());
            if (lane.running == width) {
                lane.waiting.add(task);
                return;
            }
            lane.running++;
            threads.execute(() -> task.accept(() -> release(name, lane)));
        }
    }

    private synchronized void release(String name, Lane lane) {
        lane.running--;
        if (!lane.waiting.isEmpty()) start(name, lane.waiting.remove());
        if (lane.running == 0) lanes.remove(name);
    }

    /// No further task starts.
    public synchronized void close() {
        closed = true;
    }
}
