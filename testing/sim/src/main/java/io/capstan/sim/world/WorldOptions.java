package io.capstan.sim.world;

import io.capstan.core.Invariant;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.sim.network.LinkProfile;
import io.capstan.storage.log.LogOptions;
import java.time.Duration;

/// The options of a world.
///
/// - `nodes`: the initial nodes, in the places 1 to `nodes`. `clientPlaces`: how many places follow
///   for clients.
/// - `flushAfterBytes`, `diskStallAfter`, `log`: settings of every node.
/// - `clockErrorMillis`: the error bound of the wall clocks.
public record WorldOptions(
        long seed,
        int nodes,
        int clientPlaces,
        LinkProfile linkProfile,
        ReplicationOptions replication,
        long flushAfterBytes,
        Duration diskStallAfter,
        LogOptions log,
        long clockErrorMillis) {
    public WorldOptions {
        Invariant.check(
                nodes > 0 && clientPlaces >= 0, "%s nodes, %s clients", nodes, clientPlaces);
    }
}
