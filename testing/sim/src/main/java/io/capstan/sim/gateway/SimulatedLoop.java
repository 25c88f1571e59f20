package io.capstan.sim.gateway;

import io.capstan.client.Promise;
import io.capstan.core.random.Randomness;
import io.capstan.serving.cluster.GatewayLoop;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The event loop of one process of a node, as its gateway sees it. It stands still while the node
/// is paused, and ends with the process.
final class SimulatedLoop implements GatewayLoop {
    private static final long MAX_OFFLOAD_NANOS = 3_000_000;

    private final World world;
    private final SimNode node;
    private final int incarnation;
    private final Randomness random;
    private final Consumer<Throwable> defects;
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private boolean isScheduled;

    SimulatedLoop(World world, SimNode node, Randomness random, Consumer<Throwable> defects) {
        this.world = world;
        this.node = node;
        this.random = random;
        this.defects = defects;
        incarnation = node.incarnation();
    }

    boolean isAlive() {
        return node.isUp() && node.incarnation() == incarnation;
    }

    @Override
    public long monotonicNanos() {
        return node.clock().monotonicNanos();
    }

    @Override
    public long wallMillis() {
        return node.clock().wallMillis();
    }

    @Override
    public long randomLong() {
        return random.nextLong();
    }

    @Override
    public void execute(Runnable task) {
        if (!isAlive()) return;
        tasks.add(task);
        if (!isScheduled) world.scheduler().at(world.now(), this::runTasks);
        isScheduled = true;
    }

    private void runTasks() {
        if (!isAlive()) return;
        if (node.heldUntil() > world.now()) {
            world.scheduler().at(node.heldUntil(), this::runTasks);
            return;
        }
        isScheduled = false;
        for (int left = tasks.size(); left > 0 && isAlive(); left--) {
            try {
                tasks.remove().run();
            } catch (RuntimeException | StackOverflowError defect) {
                reportDefect(defect);
            }
        }
    }

    @Override
    public Runnable schedule(Duration delay, Runnable task) {
        boolean[] isCancelled = {false};
        at(
                monotonicNanos() + delay.toNanos(),
                () -> {
                    if (!isCancelled[0]) task.run();
                });
        return () -> isCancelled[0] = true;
    }

    /// The clock may be suspended or change its rate meanwhile.
    private void at(long dueNanos, Runnable task) {
        world.scheduler()
                .at(
                        Math.max(world.now() + 1, node.clock().virtualNanosAt(dueNanos)),
                        () ->
                                execute(() -> {
                                    if (monotonicNanos() >= dueNanos) task.run();
                                    else at(dueNanos, task);
                                }));
    }

    @Override
    public <T> Promise<T> offload(Supplier<T> work) {
        Promise<Supplier<T>> due = new Promise<>();
        at(monotonicNanos() + random.below(MAX_OFFLOAD_NANOS), () -> due.complete(work));
        return due.map(Supplier::get);
    }

    @Override
    public void warn(String message) {
        world.logEvent(node.place(), message);
    }

    @Override
    public void reportDefect(Throwable defect) {
        defects.accept(defect);
    }
}
