package io.capstan.sim.transaction;

import io.capstan.client.ClientRequest;
import io.capstan.client.transaction.TransactionPort;
import io.capstan.core.request.NodeOutcome;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Connects transactions to a simulated client. Once `isDead` holds, it sends and hears nothing, as
/// if the program had crashed.
public record SimulatedPort(
        World world, SimClient client, Duration requestDeadline, BooleanSupplier isDead)
        implements TransactionPort {
    @Override
    public long monotonicNanos() {
        return world.now();
    }

    @Override
    public void submit(ClientRequest request, Consumer<NodeOutcome> then) {
        if (!isDead.getAsBoolean())
            client.submit(request, outcome -> runIfAlive(() -> then.accept(outcome)));
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        world.scheduler().at(world.now() + delay.toNanos(), () -> runIfAlive(task));
    }

    private void runIfAlive(Runnable task) {
        if (!isDead.getAsBoolean()) task.run();
    }
}
