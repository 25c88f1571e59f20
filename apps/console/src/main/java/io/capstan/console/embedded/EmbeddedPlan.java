package io.capstan.console.embedded;

import io.capstan.core.consistency.ParseResult;
import io.capstan.saga.http.AllowedHosts;
import io.capstan.server.DataFolder;
import io.capstan.server.local.LocalCluster;
import io.capstan.server.local.LocalPorts;
import io.capstan.server.local.LocalRegions;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// The checked settings of an embedded cluster.
///
/// @param isAlone whether the folder is itself the data folder of the only node, as for `capstan
///   start`. Otherwise it has one for each node, as for `capstan demo`.
record EmbeddedPlan(
        int nodes,
        int regions,
        int basePort,
        boolean hasGateways,
        AllowedHosts jobHosts,
        boolean isAlone) {
    EmbeddedPlan {
        requireWithin("regions", regions, 0, LocalRegions.MAX);
        requireWithin("nodes", nodes, Math.max(1, regions), LocalCluster.Plan.MAX_NODES);
        if (basePort != 0)
            requireWithin("basePort", basePort, LocalPorts.FIRST_BASE, LocalPorts.LAST_BASE);
    }

    /// `nodes` is 0 if the folder or the regions decide.
    static EmbeddedPlan of(
            @Nullable Path folder,
            int nodes,
            int regions,
            int basePort,
            boolean hasGateways,
            String jobHosts) {

        Optional<Integer> stored = folder == null ? Optional.empty() : LocalCluster.nodesIn(folder);
        boolean wasAlone = folder != null && DataFolder.isOfOneNode(folder);
        int count = nodes != 0 ? nodes : stored.orElse(Math.max(1, regions));
        if (wasAlone ? count != 1 : count != stored.orElse(count))
            throw new IllegalArgumentException(
                    "the folder "
                            + folder
                            + " has "
                            + (wasAlone ? "one node" : stored.orElseThrow() + " nodes")
                            + ", not "
                            + count
                            + "; leave out nodes and regions, or choose another folder");
        return new EmbeddedPlan(
                count,
                regions != 0 || folder == null ? regions : LocalCluster.regionsIn(folder),
                basePort,
                hasGateways,
                parseHosts(jobHosts),
                folder != null && count == 1 && stored.isEmpty());
    }

    private static void requireWithin(String name, int value, int least, int most) {
        if (value < least || value > most)
            throw new IllegalArgumentException(
                    name + " must be " + least + " to " + most + ", not " + value);
    }

    private static AllowedHosts parseHosts(String text) {
        if (text.isBlank()) return AllowedHosts.NONE;
        return switch (AllowedHosts.parse(text)) {
            case ParseResult.Value<AllowedHosts>(AllowedHosts hosts) -> hosts;
            case ParseResult.Invalid<AllowedHosts>(String why) ->
                    throw new IllegalArgumentException("jobHosts: " + why);
        };
    }

    LocalCluster startIn(Path folder) {
        LocalCluster.Plan plan =
                new LocalCluster.Plan(folder, nodes, OptionalInt.of(basePort), false)
                        .withLoopsOfMachine()
                        .withSagaHosts(jobHosts);
        if (hasGateways) plan = plan.withGateways();
        return isAlone
                ? LocalCluster.startAlone(plan, new LocalRegions(regions))
                : LocalCluster.start(plan, Optional.empty(), new LocalRegions(regions));
    }
}
