package io.capstan.cli;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.status.ClusterReport;
import io.capstan.cli.status.StatusQuery;
import io.capstan.cli.status.VersionReport;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `capstan cluster`: what concerns the cluster as a whole.
@Command(
        name = "cluster",
        description = "Shows and raises the version of the cluster's formats.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class ClusterCommand implements Runnable {
    /// How long raising may take once nothing stands in its way.
    private static final Duration RAISING = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    private ClusterCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    static CommandLine with(Terminal terminal) {
        return new CommandLine(new ClusterCommand(terminal));
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(spec.commandLine(), "say what to do: version");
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
        Optional<VersionReport> report = report(server);
        if (report.isEmpty()) return failed("no node answers at " + server.addresses());
        if (raise && report.get().newest() > report.get().active()) {
            if (!report.get().canBeRaised()) return failed("not raised: " + report.get().line());
            return raise(server, report.get().newest(), json);
        }
        print(report.get(), json);
        return ExitCode.OK;
    }

    private int raise(ServerOptions server, long to, boolean json) {
        return server.withClient(
                terminal,
                client -> {
                    client.raiseVersion(Math.toIntExact(to));
                    long until = System.nanoTime() + RAISING.toNanos();
                    Optional<VersionReport> now = report(server);
                    while (now.filter(each -> each.active() >= to).isEmpty()) {
                        if (System.nanoTime() > until || Thread.interrupted()) {
                            now.ifPresent(each -> print(each, json));
                            return ExitCode.UNKNOWN;
                        }
                        LockSupport.parkNanos(this, PAUSE.toNanos());
                        now = report(server);
                    }
                    print(now.get(), json);
                    return ExitCode.OK;
                });
    }

    private static Optional<VersionReport> report(ServerOptions server) {
        return StatusQuery.of(server).map(ClusterReport::version);
    }

    private void print(VersionReport report, boolean json) {
        terminal.out().println(json ? report.json() : report.line());
    }

    private int failed(String why) {
        terminal.err().println("capstan cluster version: " + why);
        return ExitCode.FAILED;
    }
}
