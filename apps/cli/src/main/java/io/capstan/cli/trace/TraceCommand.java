package io.capstan.cli.trace;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan trace`: shows the path of one request through all replicas.
@Command(
        name = "trace",
        description = "Shows the path of one traced request through all replicas.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Requests are traced only on demand: kv put --trace prints the trace's id.",
            "Times are by each node's own clock.",
            "docs/operate/operations.md explains the spans.",
            "Exit codes: 0 ok, 1 unknown trace or no node answers, 64 wrong usage."
        })
public final class TraceCommand implements Callable<Integer> {
    private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");

    private final Terminal terminal;

    @Mixin private ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "ID", description = "The trace's id: 32 hexadecimal digits.")
    private String id = "";

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    public TraceCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    /// Returns `id`, or throws a usage error of the command that has these options.
    public static String checkedId(String id, ServerOptions server) {
        if (ID.matcher(id).matches()) return id;
        throw server.usage(
                "'" + id + "' is not a trace id; an id has 32 hexadecimal digits in lower case");
    }

    @Override
    public Integer call() {
        String trace = checkedId(id, server);
        Optional<TraceTimeline> seen =
                new TraceQuery(server.credentials()).of(server.addresses(), trace);
        if (seen.isEmpty())
            return failed(
                    "no node answers at "
                            + server.addresses()
                            + "; name a node with"
                            + " --server");
        TraceTimeline timeline = seen.get();
        for (String node : timeline.silent())
            terminal.err()
                    .println("capstan trace: " + node + " does not answer; its spans are missing");
        if (timeline.isEmpty())
            return failed(
                    "no node has spans of trace "
                            + id
                            + "; nodes keep only the newest traces, and lose them at a restart");
        List<String> lines = json ? timeline.json() : timeline.lines();
        lines.forEach(terminal.out()::println);
        return ExitCode.OK;
    }

    private int failed(String why) {
        terminal.err().println("capstan trace: " + why);
        return ExitCode.FAILED;
    }
}
