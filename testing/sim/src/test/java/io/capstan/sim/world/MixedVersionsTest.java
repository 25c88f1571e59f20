package io.capstan.sim.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.ClientOptions;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.SupportedVersions;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.catalog.RequiredVersion;
import io.capstan.node.version.ProgramVersions;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.network.LinkProfile;
import io.capstan.sim.workload.SimClient;
import io.capstan.storage.log.LogOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clusters whose nodes crash and come back with older and newer programs while somebody tries to
/// raise the cluster's version.
///
/// After every event this must hold: a node may write a format of version 2 only while no node runs
/// an older program, and none could start from its data folder.
@Tag("slow")
class MixedVersionsTest {
    private static final int NODES = 3;
    private static final int SEEDS = 40;
    private static final long SECOND = 1_000_000_000L;
    private static final ProgramVersions OLD = new ProgramVersions(new SupportedVersions(1, 1), 1);
    private static final ProgramVersions NEW = new ProgramVersions(new SupportedVersions(1, 2), 1);

    private static final WorldObserver NOBODY =
            new WorldObserver() {
                @Override
                public HostObserver hostObserver(int place) {
                    return HostObserver.NONE;
                }

                @Override
                public void delivered(int fromPlace, int toPlace, NodeId from, Bytes frame) {}

                @Override
                public void eventOccurred(int place, String what) {}
            };

    private final boolean[] runsOld = new boolean[NODES + 1];
    private int raisedEarly;
    private int refusedStarts;

    @Test
    void noNodeWritesANewFormatWhileAnOlderProgramCouldReadIt() {
        for (int seed = 1; seed <= SEEDS; seed++) run(seed);
        assertThat(raisedEarly).isBetween(SEEDS / 4, SEEDS);
        assertThat(refusedStarts).isPositive();
    }

    private void run(long seed) {
        Randomness random = new Randomness(seed).stream("versions");
        World world = world(seed);
        Arrays.fill(runsOld, false);
        for (int place = 1; place <= NODES; place++) world.startNode(place, "n" + place);
        SimClient operator = operator(world, random);
        for (int round = 0; round < 15; round++) {
            SimNode node = world.node(1 + random.below(NODES));
            node.crash(FaultKind.CRASH, random.below(2) * random.below(20), Long.MAX_VALUE);
            pass(world, random.below(3) * SECOND / 2);
            // Everybody upgrades in the end; on the way some go back.
            start(node, random.below(15) > round);
            if (!node.isUp()) refusedStarts++;
            raise(operator);
            pass(world, random.below(4) * SECOND);
        }
        if (isRaised(world)) raisedEarly++;
        for (SimNode node : world.nodes()) {
            node.crash(FaultKind.CRASH, 0, Long.MAX_VALUE);
            start(node, false);
        }
        for (int tries = 0; tries < 10 && !isRaised(world); tries++) {
            raise(operator);
            pass(world, 5 * SECOND);
        }
        assertThat(isRaised(world)).as("seed %s ends at version 2", seed).isTrue();
    }

    /// A node that was to die at one of its next calls may still be up, and goes on as it is.
    private void start(SimNode node, boolean old) {
        if (node.isUp()) return;
        runsOld[node.place()] = old;
        node.install(old ? OLD : NEW);
        node.start();
    }

    private static World world(long seed) {
        return new World(
                new WorldOptions(
                        seed,
                        NODES,
                        1,
                        LinkProfile.RELIABLE,
                        ReplicationOptions.DEFAULT,
                        1 << 20,
                        Duration.ofMillis(1_500),
                        new LogOptions(1 << 20, 8, 16_384, 1 << 20, 1 << 20, 16L << 20),
                        250),
                NOBODY);
    }

    private static SimClient operator(World world, Randomness random) {
        List<NodeId> contacts = new ArrayList<>();
        for (int node = 1; node <= NODES; node++) contacts.add(new NodeId(node));
        return new SimClient(world, NODES + 1, 1, contacts, random, ClientOptions.DEFAULT);
    }

    private static void raise(SimClient operator) {
        operator.submit(
                TableId.SYSTEM,
                ShardId.NONE,
                Consistency.LINEARIZABLE,
                new AdminOperation.RaiseVersion(2),
                Duration.ofSeconds(3),
                _ -> {});
    }

    private void pass(World world, long nanos) {
        long end = world.now() + nanos;
        while (world.now() < end && world.scheduler().nextNanos() <= end && world.step())
            check(world);
    }

    private void check(World world) {
        if (world.nodes().stream().noneMatch(node -> node.clusterVersion() > 1)) return;
        for (SimNode node : world.nodes()) {
            assertThat(node.isUp() && runsOld[node.place()])
                    .as("%s runs the older program", node.name())
                    .isFalse();
            assertThat(new RequiredVersion(node.devices().disk()).read())
                    .as("version that the folder of %s requires", node.name())
                    .isEqualTo(2);
        }
    }

    private static boolean isRaised(World world) {
        return world.nodes().stream().allMatch(node -> node.clusterVersion() == 2);
    }
}
