package io.capstan.sim.simulation;

import io.capstan.sim.fault.Fault;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;

/// Faults of a node's disk, store and clocks that lose no data.
final class DeviceFaults {
    private final World world;
    private final DataLossFaults dataLoss;

    DeviceFaults(World world, DataLossFaults dataLoss) {
        this.world = world;
        this.dataLoss = dataLoss;
    }

    void slowDisk(Fault fault) {
        SimNode node = target(fault);
        node.setDiskSlowdown(1 + 2.0 * fault.parameter());
        endUnlessHealed(fault, () -> node.setDiskSlowdown(1));
    }

    void stallDisk(Fault fault) {
        target(fault).stallDisk(fault.durationNanos());
        FaultActions.scheduleEnd(world, fault, () -> {});
    }

    void fillDisk(Fault fault) {
        SimNode node = target(fault);
        node.setDiskFull(true);
        endUnlessHealed(fault, () -> node.setDiskFull(false));
    }

    /// A failed sync makes the node exit by itself.
    void failSync(Fault fault) {
        SimNode node = target(fault);
        dataLoss.expectStop(node);
        node.failNextSync();
        FaultActions.scheduleEnd(world, fault, () -> {});
    }

    void stallStore(Fault fault) {
        target(fault).stallStore(fault.durationNanos());
        FaultActions.scheduleEnd(world, fault, () -> {});
    }

    void jumpClock(Fault fault) {
        SimNode node = clockTarget(fault);
        node.clock().setOffset(fault.parameter());
        world.logEvent(node.place(), "wall clock jumps by " + fault.parameter() + " ms");
    }

    void skewClock(Fault fault) {
        SimNode node = clockTarget(fault);
        node.clock().setOffset(fault.parameter());
        endUnlessHealed(fault, () -> node.clock().setOffset(0));
    }

    void driftClock(Fault fault) {
        SimNode node = clockTarget(fault);
        node.setClockDrift(fault.parameter());
        endUnlessHealed(fault, () -> node.setClockDrift(0));
    }

    /// A wrong clock matters only if the node holds a lease, that is, if it leads a shard.
    private SimNode clockTarget(Fault fault) {
        SimNode node = target(fault);
        if (ShardLeaders.leadsAnyShard(node)) world.countFault(fault.kind());
        return node;
    }

    private SimNode target(Fault fault) {
        return world.node(fault.target());
    }

    private void endUnlessHealed(Fault fault, Runnable end) {
        int generation = world.generation();
        FaultActions.scheduleEnd(
                world,
                fault,
                () -> {
                    if (world.generation() == generation) end.run();
                });
    }
}
