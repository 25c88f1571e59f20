package io.capstan.cli.security;

import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.status.StatusQuery;
import io.capstan.server.health.ClusterReport;
import java.util.List;
import java.util.Locale;

/// Warns of the nodes on which a right that was taken away may still work.
final class UnreachedNodes {
    private UnreachedNodes() {}

    static void warn(Terminal terminal, ServerOptions server) {
        for (ClusterReport.Node node :
                StatusQuery.of(server).map(ClusterReport::nodes).orElse(List.of()))
            if (node.report().isEmpty()
                    || List.of("suspect", "dead")
                            .contains(node.liveness().toLowerCase(Locale.ROOT)))
                terminal.err()
                        .println(
                                "warning: node "
                                        + node.name()
                                        + " does not answer; the earlier rights apply there until it learns of this change");
    }
}
