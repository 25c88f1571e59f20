package io.capstan.cli.upgrade;

import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.common.TextTable;
import io.capstan.server.health.ClusterReport;
import io.capstan.server.health.NodeReport;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `capstan upgrade`: follows and ends a rolling upgrade; see docs/operate/upgrades.md.
@Command(
        name = "upgrade",
        description = "Shows and finishes a rolling upgrade.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class UpgradeCommand {
    private final Terminal terminal;

    public UpgradeCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Command(
            name = "status",
            description = "Shows which version each node supports, and the next step.",
            mixinStandardHelpOptions = true)
    int status(
            @Mixin ServerOptions server,
            @Option(names = "--json", description = "Print JSON.") boolean json) {
        return new VersionActions(terminal, server, "capstan upgrade status", json)
                .show(UpgradeCommand::nodes);
    }

    @Command(
            name = "finish",
            description = "Turns on the new formats. Afterwards no node can go back.",
            mixinStandardHelpOptions = true,
            footer = {"", "Exit codes: 0 finished, 1 refused, 2 still finishing, 64 wrong usage."})
    int finish(
            @Mixin ServerOptions server,
            @Option(names = "--json", description = "Print JSON.") boolean json) {
        return new VersionActions(terminal, server, "capstan upgrade finish", json).raise();
    }

    private static List<String> nodes(ClusterReport cluster) {
        TextTable table = new TextTable("NODE", "USES", "SUPPORTS");
        for (ClusterReport.Node node : cluster.nodes())
            node.report()
                    .map(NodeReport::version)
                    .ifPresentOrElse(
                            version ->
                                    table.row(
                                            node.name(),
                                            Long.toString(version.active()),
                                            "up to " + version.newest()),
                            () -> table.row(node.name(), "-", "no answer"));
        return table.lines();
    }
}
