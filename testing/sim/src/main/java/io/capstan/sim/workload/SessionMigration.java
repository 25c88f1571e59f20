package io.capstan.sim.workload;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.random.Randomness;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.List;

/// Moves sessions between nodes. Sometimes a client leaves its node as soon as that has answered,
/// and reads the same key through the next node, whose incoming frames were delayed meanwhile. So
/// the session meets a replica that does not have yet what the session has seen.
final class SessionMigration {
    private static final long MILLI = 1_000_000;
    private static final long MIN_LAG_MILLIS = 20;
    private static final long MAX_LAG_MILLIS = 600;

    /// The levels whose guarantees hold at every node.
    private static final List<Consistency> LEVELS =
            List.of(Consistency.READ_YOUR_WRITES, Consistency.MONOTONIC_READS, Consistency.CAUSAL);

    private final World world;
    private final List<SimClient> clients;
    private final double share;
    private final Randomness random;
    private final boolean[] migrating;

    /// `share`: the share of operations after which the client moves to another node.
    SessionMigration(World world, List<SimClient> clients, double share, Randomness random) {
        this.world = world;
        this.clients = clients;
        this.share = share;
        this.random = random.stream("roaming");
        this.migrating = new boolean[clients.size()];
    }

    /// An operation of the client begins. If the client will move after it, the next node starts to
    /// lag behind now.
    void operationStarted(int client) {
        migrating[client] = random.chance(share);
        if (migrating[client])
            world.nodeOf(clients.get(client).nextNode()).ifPresent(this::delayInbound);
    }

    private void delayInbound(SimNode node) {
        long until = world.now() + random.between(MIN_LAG_MILLIS, MAX_LAG_MILLIS) * MILLI;
        for (SimNode other : world.nodes())
            if (other.place() != node.place())
                world.network().delayArrivalsUntil(other.place(), node.place(), until);
    }

    /// The operation has ended. Moves the client if that is due, and returns whether it did.
    boolean migrateIfDue(int client) {
        boolean left = migrating[client];
        migrating[client] = false;
        if (left) clients.get(client).switchNode();
        return left;
    }

    Consistency level() {
        return random.pick(LEVELS);
    }
}
