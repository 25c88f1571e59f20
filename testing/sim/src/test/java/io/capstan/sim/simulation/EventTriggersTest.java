package io.capstan.sim.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.node.actor.HostObserver;
import io.capstan.sim.network.LinkProfile;
import io.capstan.sim.world.World;
import io.capstan.sim.world.WorldObserver;
import io.capstan.sim.world.WorldOptions;
import io.capstan.storage.log.LogOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventTriggersTest {
    private static final long SECOND = 1_000_000_000L;
    private static final ShardId SHARD = new ShardId(7);

    private final World world = world();
    private final List<Integer> seen = new ArrayList<>();
    private boolean stopped;
    private final EventTriggers triggers = new EventTriggers(world, () -> stopped);

    private static World world() {
        LogOptions log = new LogOptions(1 << 20, 8, 16_384, 1 << 20, 1 << 20, 16L << 20);
        WorldOptions options =
                new WorldOptions(
                        1,
                        3,
                        0,
                        LinkProfile.RELIABLE,
                        ReplicationOptions.DEFAULT,
                        1 << 20,
                        Duration.ofMillis(1_500),
                        log,
                        250);
        World world = new World(options, new NoOpWorldObserver());
        for (int place = 1; place <= 3; place++) world.startNode(place, "n" + place);
        return world;
    }

    private static final class NoOpWorldObserver implements WorldObserver {
        @Override
        public HostObserver hostObserver(int place) {
            return HostObserver.NONE;
        }

        @Override
        public void delivered(int fromPlace, int toPlace, NodeId from, Bytes frame) {}

        @Override
        public void eventOccurred(int place, String what) {}
    }

    private ActorAddress replica(int place, ShardId shard) {
        return new ActorAddress(world.node(place).id(), shard, new ReplicaId(place));
    }

    @Test
    void aTriggerFiresOnceForTheFirstMatchingReplica() {
        triggers.onceElectionStarts(SHARD, 1, SECOND, node -> seen.add(node.place()));
        triggers.electionStarted(replica(1, SHARD));
        triggers.electionStarted(replica(2, new ShardId(8)));
        triggers.leaderElected(replica(2, SHARD));
        assertThat(seen).isEmpty();
        triggers.electionStarted(replica(2, SHARD));
        triggers.electionStarted(replica(3, SHARD));
        assertThat(seen).containsExactly(2);
    }

    @Test
    void aTriggerMayWaitForOnePlace() {
        triggers.onceCommandApplied(SHARD, 2, SECOND, node -> seen.add(node.place()));
        triggers.commandApplied(replica(1, SHARD));
        triggers.commandApplied(replica(2, SHARD));
        triggers.commandApplied(replica(2, SHARD));
        assertThat(seen).containsExactly(2);
    }

    @Test
    void anActionMayAddAnotherTrigger() {
        triggers.onceLeaderElected(
                SHARD,
                0,
                SECOND,
                first ->
                        triggers.onceLeaderElected(
                                SHARD, first.place(), SECOND, next -> seen.add(next.place())));
        triggers.leaderElected(replica(2, SHARD));
        triggers.leaderElected(replica(2, SHARD));
        triggers.leaderElected(replica(3, SHARD));
        assertThat(seen).containsExactly(3);
    }

    @Test
    void aTriggerDoesNotFireAfterItsDeadlineOrTheEnd() {
        triggers.onceLeaderElected(SHARD, 0, SECOND, node -> seen.add(node.place()));
        world.runFor(2 * SECOND);
        triggers.leaderElected(replica(1, SHARD));
        triggers.onceLeaderElected(SHARD, 0, SECOND, node -> seen.add(node.place()));
        stopped = true;
        triggers.leaderElected(replica(1, SHARD));
        assertThat(seen).isEmpty();
    }

    @Test
    void aPausedNodeResumesWhenTold() {
        world.nodes().forEach(node -> node.pause(0, 60 * SECOND));
        world.runFor(5 * SECOND);
        assertThat(ShardLeaders.pickShard(world, 0)).isEmpty();
        world.nodes().forEach(node -> node.resume());
        world.runFor(5 * SECOND);
        assertThat(ShardLeaders.pickShard(world, 0)).isPresent();
    }
}
