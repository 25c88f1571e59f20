package io.capstan.cli.node;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.compat.EarlierJoins;
import io.capstan.cli.job.JobWaiter;
import io.capstan.cli.job.RemovalFormatter;
import io.capstan.cli.job.WaitOptions;
import io.capstan.cli.status.LocalityColumn;
import io.capstan.cli.status.StatusQuery;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.AdminOperation;
import io.capstan.server.health.ClusterReport;
import io.capstan.server.health.UnreplicatedRows;
import io.capstan.sqlstore.SqlTableNames;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan node`: lists the nodes of a cluster, drains them, replaces them and removes them.
@Command(
        name = "node",
        description = "Lists, drains, replaces and removes nodes.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class NodeCommand implements Runnable {
    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    private NodeCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    public static CommandLine with(Terminal terminal) {
        return new CommandLine(new NodeCommand(terminal));
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "name a command: list, drain, undrain, replace or remove");
    }

    @Command(
            name = "list",
            description =
                    "Lists nodes with address, replicas, leaders and state, and the latest jobs.",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin ServerOptions server,
            @Option(names = "--json", description = "Print JSON, one object per line.")
                    boolean json) {
        Optional<ClusterReport> report =
                ServerOptions.noneListening(server.addresses())
                        ? Optional.empty()
                        : StatusQuery.of(server);
        return server.withCatalog(
                terminal,
                (client, map) -> {
                    RemovalFormatter jobs = RemovalFormatter.of(map);
                    NodeFormatter nodes =
                            new NodeFormatter(
                                    map.nodes(),
                                    report,
                                    jobs.jobs(),
                                    ClusterJobs.drainedNodes(map),
                                    LocalityColumn.of(map));
                    (json ? nodes.json() : nodes.lines()).forEach(terminal.out()::println);
                    if (!json && !jobs.lines().isEmpty()) terminal.out().println();
                    (json ? jobs.json() : jobs.lines()).forEach(terminal.out()::println);
                    return ExitCode.OK;
                });
    }

    @Command(
            name = "replace",
            description = {
                "Moves all replicas of a node to another node, then removes it permanently.",
                "The old node may be down. The new node must have joined the cluster, and",
                "must hold no replica of the same shards."
            },
            mixinStandardHelpOptions = true,
            footer = {"", WaitOptions.EXIT_CODES})
    int replace(
            @Mixin ServerOptions server,
            @Parameters(paramLabel = "OLD", description = "The name of the node to remove.")
                    String old,
            @Option(
                            names = "--with",
                            required = true,
                            paramLabel = "NEW",
                            description = "The name of the node that takes its place.")
                    String replacement,
            @Mixin WaitOptions waiting) {
        return server.withClient(
                terminal,
                client -> {
                    NodeEntry leaves = client.node(old);
                    NodeId comes = EarlierJoins.awaitNode(client, replacement);
                    return runJob(
                            client, leaves, () -> client.replaceNode(leaves.id(), comes), waiting);
                });
    }

    @Command(
            name = "remove",
            description = {
                "Moves all replicas of a node to other nodes, then removes it permanently.",
                "The node may be down."
            },
            mixinStandardHelpOptions = true,
            footer = {"", WaitOptions.EXIT_CODES})
    int remove(
            @Mixin ServerOptions server,
            @Parameters(paramLabel = "NAME", description = "The name of the node to remove.")
                    String name,
            @Mixin WaitOptions waiting) {
        return server.withClient(
                terminal,
                client -> {
                    NodeEntry leaves = client.node(name);
                    return runJob(client, leaves, () -> client.removeNode(leaves.id()), waiting);
                });
    }

    @Command(
            name = "drain",
            description = {
                "Moves all replicas of a node to other nodes. The node stays a member, still",
                "answers clients, and gets no replicas until capstan node undrain."
            },
            mixinStandardHelpOptions = true,
            footer = {"", WaitOptions.EXIT_CODES})
    int drain(
            @Mixin ServerOptions server,
            @Parameters(paramLabel = "NAME", description = "The name of the node to empty.")
                    String name,
            @Mixin WaitOptions waiting) {
        return server.withClient(
                terminal,
                "see capstan job list",
                client ->
                        waiting.run(
                                client,
                                terminal,
                                new AdminOperation.DrainNode(client.node(name).id())));
    }

    @Command(
            name = "undrain",
            description = "Lets a drained node get replicas again, and ends a drain in progress.",
            mixinStandardHelpOptions = true)
    int undrain(
            @Mixin ServerOptions server,
            @Parameters(paramLabel = "NAME", description = "The name of the drained node.")
                    String name) {
        return server.withClient(
                terminal,
                "see capstan node list",
                client -> {
                    new ClusterJobs(client).undrain(client.node(name).id());
                    terminal.out().println(name + " can get replicas again");
                    return ExitCode.OK;
                });
    }

    /// Looks up first what would be lost with the node: the job may give it up at once.
    private int runJob(
            CapstanClient client, NodeEntry leaves, Supplier<JobEntry> job, WaitOptions waiting) {
        List<TableEntry> alone =
                UnreplicatedRows.tablesAtRisk(leaves.id(), client.catalog(ReadOptions.DEFAULT));
        JobEntry begun = job.get();
        if (begun.nodeLost() && !alone.isEmpty())
            terminal.err()
                    .println(
                            "capstan node: "
                                    + leaves.name()
                                    + " is down and was given up; rows that only it had are lost."
                                    + " Tables that may have lost rows: "
                                    + SqlTableNames.renamed(client, alone).stream()
                                            .map(TableEntry::name)
                                            .collect(Collectors.joining(", ")));
        JobWaiter watch = new JobWaiter(client, terminal, waiting.json());
        if (waiting.waits()) return watch.awaitEnd(begun);
        watch.print(begun);
        return ExitCode.OK;
    }
}
