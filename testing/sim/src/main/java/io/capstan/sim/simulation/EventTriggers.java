package io.capstan.sim.simulation;

import io.capstan.core.id.ShardId;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/// Runs an action at the moment when a replica of a shard starts an election, becomes leader,
/// applies a command or installs a snapshot, before any other node can know. Each action runs at
/// most once.
final class EventTriggers {
    private enum TriggerEvent {
        ELECTION_STARTED,
        LEADER_ELECTED,
        COMMAND_APPLIED,
        SNAPSHOT_INSTALLED
    }

    private record EventTrigger(
            TriggerEvent event,
            ShardId shard,
            IntPredicate place,
            long untilNanos,
            int generation,
            Consumer<SimNode> action) {}

    private final World world;
    private final BooleanSupplier stopped;
    private final List<EventTrigger> triggers = new ArrayList<>();

    EventTriggers(World world, BooleanSupplier stopped) {
        this.world = world;
        this.stopped = stopped;
    }

    /// When a replica of the shard starts an election, in any place but this one.
    void onceElectionStarts(ShardId shard, int notPlace, long nanos, Consumer<SimNode> action) {
        addTrigger(TriggerEvent.ELECTION_STARTED, shard, place -> place != notPlace, nanos, action);
    }

    /// When a replica of the shard becomes leader, in any place but this one.
    void onceLeaderElected(ShardId shard, int notPlace, long nanos, Consumer<SimNode> action) {
        addTrigger(TriggerEvent.LEADER_ELECTED, shard, place -> place != notPlace, nanos, action);
    }

    /// When the replica of the shard in this place applies a command.
    void onceCommandApplied(ShardId shard, int place, long nanos, Consumer<SimNode> action) {
        addTrigger(TriggerEvent.COMMAND_APPLIED, shard, other -> other == place, nanos, action);
    }

    /// When the replica of the shard in this place has installed a snapshot.
    void onceSnapshotInstalled(ShardId shard, int place, long nanos, Consumer<SimNode> action) {
        addTrigger(TriggerEvent.SNAPSHOT_INSTALLED, shard, other -> other == place, nanos, action);
    }

    private void addTrigger(
            TriggerEvent event,
            ShardId shard,
            IntPredicate place,
            long nanos,
            Consumer<SimNode> action) {
        triggers.removeIf(wait -> wait.untilNanos < world.now());
        triggers.add(
                new EventTrigger(
                        event, shard, place, world.now() + nanos, world.generation(), action));
    }

    void electionStarted(ActorAddress replica) {
        fire(TriggerEvent.ELECTION_STARTED, replica);
    }

    void leaderElected(ActorAddress replica) {
        fire(TriggerEvent.LEADER_ELECTED, replica);
    }

    void commandApplied(ActorAddress replica) {
        fire(TriggerEvent.COMMAND_APPLIED, replica);
    }

    void snapshotInstalled(ActorAddress replica) {
        fire(TriggerEvent.SNAPSHOT_INSTALLED, replica);
    }

    private void fire(TriggerEvent event, ActorAddress replica) {
        if (triggers.isEmpty() || stopped.getAsBoolean()) return;
        world.nodeOf(replica.node())
                .ifPresent(node -> {
                    for (EventTrigger wait : List.copyOf(triggers)) {
                        if (matches(wait, event, replica, node) && triggers.remove(wait))
                            wait.action.accept(node);
                    }
                });
    }

    private boolean matches(
            EventTrigger wait, TriggerEvent event, ActorAddress replica, SimNode node) {
        return wait.event == event
                && wait.shard.equals(replica.shard())
                && wait.place.test(node.place())
                && wait.untilNanos >= world.now()
                && wait.generation == world.generation();
    }
}
