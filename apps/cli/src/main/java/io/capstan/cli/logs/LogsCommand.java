package io.capstan.cli.logs;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.status.AdminClient;
import io.capstan.cli.trace.TraceCommand;
import io.capstan.core.consistency.ParseResult;
import io.capstan.server.telemetry.LogLine;
import io.capstan.server.telemetry.StampedLine;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `capstan logs`: merges the log lines of all nodes in causal order.
@Command(
        name = "logs",
        description = "Shows the recent log lines of all nodes, causes before their effects.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Times are by each node's own clock, so they may not rise from line to line.",
            "docs/operate/operations.md says what the order guarantees.",
            "Exit codes: 0 ok, 1 unknown trace or node, or no node answers, 64 wrong usage."
        })
public final class LogsCommand implements Callable<Integer> {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final Terminal terminal;

    @Mixin private ServerOptions server = new ServerOptions();

    @Option(
            names = "--trace",
            paramLabel = "ID",
            description = "Only the lines of this trace, with its stages at every replica.")
    private @Nullable String trace;

    @Option(
            names = {"-f", "--follow"},
            description = "Go on printing new lines, until Ctrl-C.")
    private boolean follow;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Only lines newer than this: 10m, or 2026-01-31T12:00:00Z.")
    private @Nullable String since;

    @Option(
            names = "--node",
            paramLabel = "NAME",
            split = ",",
            description = "Only the lines of these nodes.")
    private List<String> wantedNodes = new ArrayList<>();

    @Option(
            names = "--level",
            paramLabel = "LEVEL",
            description = "Only lines of at least this level: debug, info, warn or error.")
    private String level = "debug";

    @Option(
            names = "--tail",
            paramLabel = "N",
            description = "Only the last N of the lines so far (default: all).")
    private int tail = Integer.MAX_VALUE;

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    public LogsCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        String traceId = trace == null ? "" : TraceCommand.checkedId(trace, server);
        LineFilter filter = new LineFilter(since(), level());
        if (tail < 0) throw server.usage("--tail takes 0 or more lines, not " + tail);
        AdminClient pages = new AdminClient(server.adminTimeout(), server.credentials());
        Optional<ClusterNodes> nodes = ClusterNodes.find(pages, server.addresses());
        if (nodes.isEmpty())
            return failed(
                    "no node answers at " + server.addresses() + "; name a node with --server");
        Set<String> names = nodes.get().adminAddresses(List.of()).keySet();
        for (String name : wantedNodes)
            if (!names.contains(name))
                return failed(
                        "there is no node " + name + "; the nodes are " + String.join(", ", names));
        ClusterLogReader reader =
                new ClusterLogReader(
                        (admin, page) ->
                                CompletableFuture.supplyAsync(
                                        () -> pages.get(admin, page), Thread::startVirtualThread),
                        name -> new NodeLogReader(name, traceId, filter, this::notice));
        return follow ? follow(reader, nodes.get()) : printOnce(reader, nodes.get());
    }

    private Instant since() {
        if (since == null) return Instant.MIN;
        try {
            return ServerOptions.time(since) instanceof ParseResult.Value<Duration>(Duration age)
                    ? Instant.now().minus(age)
                    : OffsetDateTime.parse(since).toInstant();
        } catch (DateTimeException _) {
            throw server.usage(
                    "--since takes a time such as 10m or 2026-01-31T12:00:00Z, not " + since);
        }
    }

    private LogLine.Severity level() {
        if (level.equalsIgnoreCase("warning")) return LogLine.Severity.WARN;
        for (LogLine.Severity severity : LogLine.Severity.values())
            if (severity.name().equalsIgnoreCase(level)) return severity;
        throw server.usage("--level takes debug, info, warn or error, not " + level);
    }

    private int printOnce(ClusterLogReader reader, ClusterNodes nodes) {
        List<StampedLine> lines = reader.readRound(nodes.adminAddresses(wantedNodes));
        if (reader.allAreFailing()) return ExitCode.FAILED;
        if (lines.isEmpty() && trace != null)
            return failed(
                    "no node has such lines of trace "
                            + trace
                            + "; nodes keep only the newest traces");
        printer().print(lines.stream().sorted(StampedLine.CAUSAL_ORDER).toList(), tail);
        return ExitCode.OK;
    }

    private int follow(ClusterLogReader reader, ClusterNodes nodes) {
        Thread refresher = Thread.startVirtualThread(nodes::keepCurrent);
        try {
            CausalMerge merge = new CausalMerge();
            // The first round releases nothing, and the second the lines so far.
            merge.addRound(reader.readRound(nodes.adminAddresses(wantedNodes)));
            for (int limit = tail; ; limit = Integer.MAX_VALUE) {
                List<StampedLine> lines = reader.readRound(nodes.adminAddresses(wantedNodes));
                if (!printer().print(merge.addRound(lines), limit)) break;
                Thread.sleep(POLL_INTERVAL);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            refresher.interrupt();
        }
        return ExitCode.OK;
    }

    private LogPrinter printer() {
        return new LogPrinter(terminal.out(), json);
    }

    private void notice(String what) {
        terminal.err().println("capstan logs: " + LogLine.printable(what));
    }

    private int failed(String why) {
        notice(why);
        return ExitCode.FAILED;
    }
}
