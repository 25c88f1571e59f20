package io.capstan.cli.upgrade;

import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `capstan cluster`: what concerns the cluster as a whole.
@Command(
        name = "cluster",
        description = "Shows and changes the cluster's settings and the version of its formats.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class ClusterCommand implements Runnable {
    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    private ClusterCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    public static CommandLine with(Terminal terminal) {
        return new CommandLine(new ClusterCommand(terminal));
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "say what to do: settings, set or version");
    }

    @Command(
            name = "version",
            description = {
                "Shows the version of the cluster's formats, or raises it.",
                "Until it is raised, every node can go back to the older program; then none can."
            },
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Exit codes: 0 shown or raised, 1 refused or not reached, 2 still being raised, 64"
                        + " wrong usage."
            })
    int version(
            @Mixin ServerOptions server,
            @Option(
                            names = "--raise",
                            description = "Raise it to the newest that all nodes support.")
                    boolean raise,
            @Option(names = "--json", description = "Print JSON.") boolean json) {
        var version = new VersionActions(terminal, server, "capstan cluster version", json);
        return raise ? version.raise() : version.show(_ -> List.of());
    }
}
