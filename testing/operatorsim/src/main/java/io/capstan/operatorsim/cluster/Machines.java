package io.capstan.operatorsim.cluster;

import io.capstan.core.locality.Locality;
import io.capstan.membership.liveness.LivenessOptions;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.List;

/// The machines of a cluster. The fourth is in the region `us`, and all others are in `eu`.
public final class Machines {
    public static final int PLACE_IN_US = 4;

    /// Nodes refuse writes with less free space.
    public static final long KEEP_FREE_BYTES = 16 << 20;

    /// With fewer heartbeats than usual, which would be most events of these long and quiet runs.
    private static final LivenessOptions LIVENESS =
            new LivenessOptions(
                    Duration.ofMillis(300), Duration.ofSeconds(1), Duration.ofSeconds(2));

    private final World world;
    private int joined = 1;

    Machines(World world) {
        this.world = world;
        world.useNewestVersion();
        world.setLiveness(LIVENESS);
        world.letClientsFollowPlaces();
        world.setLocalities(place -> new Locality(regionOf(place), "z" + place));
    }

    public static String regionOf(int place) {
        return place == PLACE_IN_US ? "us" : "eu";
    }

    public int places() {
        return world.options().nodes();
    }

    /// Those that have not been lost.
    public List<SimNode> all() {
        return world.nodes().stream().filter(node -> !node.isWiped()).toList();
    }

    public List<SimNode> running() {
        return all().stream().filter(node -> node.isUp() && node.hasServed()).toList();
    }

    public void startFounder() {
        world.startNode(1, "n1");
    }

    /// Starts a new node in each empty place up to this one.
    public void fill(int lastPlace) {
        List<SimNode> contacts = all();
        List<Integer> taken = contacts.stream().map(SimNode::place).toList();
        for (int place = 1; place <= lastPlace; place++)
            if (!taken.contains(place)) world.startNode(place, "n" + ++joined, contacts);
    }

    public void setDisksFull(boolean areFull) {
        for (SimNode node : all())
            node.devices().disk().reportFree(areFull ? KEEP_FREE_BYTES / 2 : Long.MAX_VALUE);
    }
}
