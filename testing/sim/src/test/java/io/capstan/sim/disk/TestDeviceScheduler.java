package io.capstan.sim.disk;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;

/// A scheduler for tests that runs tasks in the order of their times.
final class TestDeviceScheduler implements DeviceScheduler {
    private final TreeMap<Long, ArrayDeque<Runnable>> tasks = new TreeMap<>();
    private long now;

    @Override
    public long nanos() {
        return now;
    }

    @Override
    public void after(long nanos, Runnable task) {
        tasks.computeIfAbsent(now + nanos, _ -> new ArrayDeque<>()).add(task);
    }

    /// Runs the next task; returns false if there is none.
    boolean step() {
        Map.Entry<Long, ArrayDeque<Runnable>> next = tasks.firstEntry();
        if (next == null) return false;
        now = next.getKey();
        Runnable task = next.getValue().remove();
        if (next.getValue().isEmpty()) tasks.remove(next.getKey());
        task.run();
        return true;
    }

    void runUntil(long nanos) {
        while (!tasks.isEmpty() && tasks.firstKey() <= nanos) step();
        now = Math.max(now, nanos);
    }
}
