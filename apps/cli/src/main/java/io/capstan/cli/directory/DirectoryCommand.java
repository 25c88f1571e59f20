package io.capstan.cli.directory;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.job.WaitOptions;
import io.capstan.cli.table.PlacementFlags;
import io.capstan.client.net.Directories;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.directory.Directory;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Placement;
import io.capstan.core.request.AdminOperation;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan directory`: shows and moves the partitions of a table with `partitioning=directory`.
@Command(
        name = "directory",
        description = "Lists and moves the partitions of a directory table.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class DirectoryCommand implements Runnable {
    private static final String TABLE =
            "A table with partitioning=directory; a SQL table as orders, shop.orders or shop/public/orders.";
    private static final String PARTITION =
            "The partition: its keys up to the first /, such as acme; in SQL a value of the first key column.";

    /// `list --all` reads rows of each partition; it shows at most so many, and says if there are
    /// more.
    private static final int MAX_LISTED = 1000;

    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    public DirectoryCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "name a command: list, move or reset");
    }

    @Command(
            name = "list",
            description = "Lists partitions with shard, nodes, leader, placement, size and state.",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin ServerOptions server,
            @Parameters(paramLabel = "TABLE", description = TABLE) String name,
            @Option(
                            names = "--all",
                            description = "Also list each partition that has rows and no entry.")
                    boolean all,
            @Option(names = "--json", description = "Print JSON, one object per line.")
                    boolean json) {
        return server.withCatalog(
                terminal,
                (client, catalog) -> {
                    TableEntry table =
                            catalog.table(
                                    NamedDirectory.find(client, catalog.tables(), name, terminal)
                                            .keyspace());
                    Directory directory = Directories.of(catalog, table);
                    List<Bytes> withRows =
                            all
                                    ? prefixesWithRows(client.table(table.name()), directory)
                                    : List.of();
                    PartitionLine.format(
                                    new PartitionList(client, catalog, directory).lines(withRows),
                                    json)
                            .forEach(terminal.out()::println);
                    return ExitCode.OK;
                });
    }

    private List<Bytes> prefixesWithRows(Table table, Directory directory) {
        List<Bytes> prefixes =
                Directories.prefixesWithRows(table, directory.layout(), MAX_LISTED + 1);
        if (prefixes.size() <= MAX_LISTED) return prefixes;
        terminal.err()
                .println("note: only the first " + MAX_LISTED + " partitions with rows are listed");
        return prefixes.subList(0, MAX_LISTED);
    }

    @Command(
            name = "move",
            description = {
                "Gives a partition a shard and a placement of its own, and moves it there.",
                "What is not named stays as the partition has it. It need not have rows yet."
            },
            mixinStandardHelpOptions = true,
            footer = {"", WaitOptions.EXIT_CODES})
    int move(
            @Mixin ServerOptions server,
            @Parameters(paramLabel = "TABLE", description = TABLE) String name,
            @Parameters(paramLabel = "PARTITION", description = PARTITION) String partition,
            @Mixin PlacementFlags placement,
            @Option(
                            names = "--to",
                            split = ",",
                            paramLabel = "NODE",
                            description =
                                    "The only nodes that may hold replicas, instead of --placement.")
                    @Nullable List<String> to,
            @Mixin WaitOptions waiting) {
        SortedMap<String, String> options = placement.given(server);
        List<String> nodes = to == null ? List.of() : to;
        if (options.isEmpty() && nodes.isEmpty())
            throw server.usage("name --placement, --to or --leader-preference");
        if (options.containsKey(Placement.PLACES) && !nodes.isEmpty())
            throw server.usage("name either --placement or --to, not both");
        return server.withClient(
                terminal,
                "see capstan job list",
                client -> {
                    NamedDirectory table =
                            NamedDirectory.find(client, client.tables(), name, terminal);
                    List<NodeId> ids = nodes.stream().map(node -> client.node(node).id()).toList();
                    return waiting.run(
                            client,
                            terminal,
                            new AdminOperation.MovePartition(
                                    table.id(client), table.partition(partition), options, ids));
                });
    }

    @Command(
            name = "reset",
            description =
                    "Deletes a partition's entry, and moves its rows back to the table's placement.",
            mixinStandardHelpOptions = true,
            footer = {"", WaitOptions.EXIT_CODES})
    int reset(
            @Mixin ServerOptions server,
            @Parameters(paramLabel = "TABLE", description = TABLE) String name,
            @Parameters(paramLabel = "PARTITION", description = PARTITION) String partition,
            @Mixin WaitOptions waiting) {
        return server.withClient(
                terminal,
                "see capstan job list",
                client -> {
                    NamedDirectory table =
                            NamedDirectory.find(client, client.tables(), name, terminal);
                    return waiting.run(
                            client,
                            terminal,
                            new AdminOperation.ResetPartition(
                                    table.id(client), table.partition(partition)));
                });
    }
}
