package io.capstan.cli.table;

import static java.util.Objects.requireNonNull;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.TableResolver;
import io.capstan.cli.common.Terminal;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterPlacements;
import io.capstan.client.net.Directories;
import io.capstan.client.net.SystemGroupGrowth;
import io.capstan.client.net.job.BackupLogs;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.gateway.GatewayTraits;
import io.capstan.core.gateway.Gateways;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.core.policy.GatewayTables;
import io.capstan.core.policy.GuaranteeCard;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.PlacementCard;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.policy.ShortCard;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.json.JsonObject;
import io.capstan.node.Protocols;
import io.capstan.sqlstore.SqlTableNames;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan table`: makes tables, shows, alters and drops them.
@Command(
        name = "table",
        description = "Creates, lists, shows, alters and drops tables.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class TableCommand implements Runnable {
    private final Terminal terminal;
    private final PolicyFlags flags = new PolicyFlags();

    @Spec private CommandSpec spec = CommandSpec.create();

    private TableCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    public static CommandLine with(Terminal terminal) {
        TableCommand table = new TableCommand(terminal);
        CommandLine line = new CommandLine(table);
        CommandLine create = requireNonNull(line.getSubcommands().get("create"), "a method below");
        create.getCommandSpec().addMixin("policy", table.flags.spec());
        // Cards advise it with their command's options, to which a script may add its own.
        requireNonNull(line.getSubcommands().get("show"), "a method below")
                .setOverwrittenOptionsAllowed(true);
        return line.addSubcommand(TableAlterCommand.with(terminal));
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "name a command: create, list, show, alter or drop");
    }

    @Command(
            name = "create",
            description = "Creates a table and prints its guarantees.",
            mixinStandardHelpOptions = true)
    int create(
            @Mixin ServerOptions server,
            @Parameters(paramLabel = "NAME", description = "The table's name.") String name,
            @Mixin PlacementFlags placementFlags,
            @Option(names = "--json", description = "Print JSON.") boolean json) {
        SortedMap<String, String> placement = placementFlags.given(server);
        Optional<GatewayTraits> gateway =
                Gateways.claiming(name).filter(GatewayTraits::hasTablesOfUsers);
        TablePolicy policy =
                switch (DirectoryOptions.parse(
                        GatewayTables.withDefaults(name, flags.given()), Protocols.REGISTRY)) {
                    case PolicyCheck.Refused refused -> throw server.usage(refused.toString());
                    case PolicyCheck.Accepted accepted -> {
                        accepted.notices().forEach(n -> terminal.err().println("note: " + n));
                        yield accepted.policy();
                    }
                };
        return withTable(
                server,
                name,
                client -> {
                    refuseExisting(client, name, server.requestTimeout().dividedBy(2));
                    var creation =
                            new AdminOperation.CreateTable(
                                    name, policy, flags.given().containsKey("consistency"));
                    if (DirectoryOptions.namesDirectory(flags.given()))
                        new Directories(client)
                                .create(creation, placement, PartitionLayout.KEY_VALUE);
                    else if (gateway.isPresent()
                            && policy.keepsPrefixes()
                            && !flags.given().containsKey("replicas"))
                        createGrowing(client, creation, placement);
                    else new ClusterPlacements(client).create(creation, placement);
                    TableEntry table = client.table(name).entry();
                    if (gateway.isPresent() && !policy.keepsPrefixes())
                        terminal.err()
                                .println(
                                        "note: "
                                                + gateway.get().displayName()
                                                + "'s port cannot use this table; it needs one with --partitioning prefix");
                    if (lacksSpares(client, table))
                        terminal.err()
                                .println(
                                        "note: no node is free to accept writes for others; nodes"
                                                + " that join later will");
                    int voters = SystemGroupGrowth.await(client, table.policy().replicas());
                    PlacementCard places = placementOfNew(client, table);
                    return json
                            ? json(table, places)
                            : shortCard(table, voters, places)
                                    .format(name, showCommand(name, server));
                });
    }

    /// Under load the outcome of a creation may stay unknown, while a read still tells that the
    /// table is there. Where the read fails as well, the creation decides.
    private static void refuseExisting(CapstanClient client, String name, Duration time) {
        try {
            client.table(name, ReadOptions.at(Consistency.LINEARIZABLE).withDeadline(time));
        } catch (CapstanException missing) {
            return;
        }
        throw CapstanException.refused(
                ErrorCode.TABLE_EXISTS,
                "there is a table '" + name + "' already; use another name");
    }

    /// The table exists, so a catalog that cannot be read must not make the command fail.
    private static PlacementCard placementOfNew(CapstanClient client, TableEntry table) {
        try {
            return ClusterPlacements.card(
                    client.catalog(ReadOptions.DEFAULT), table, Protocols.REGISTRY);
        } catch (CapstanException unavailable) {
            return new PlacementCard(
                    Localities.NONE, table.id(), table.policy(), Placement.NONE, List.of());
        }
    }

    static String json(TableEntry table, PlacementCard placement) {
        return json(table, options(table, placement.directory().isPresent()))
                .putAll(placement.fields())
                .toString();
    }

    static ShortCard shortCard(TableEntry table, int systemVoters, PlacementCard placement) {
        return shortCard(table, systemVoters, placement.placement(), placement.shortLines())
                .withDirectory(placement.directory().isPresent());
    }

    static ShortCard shortCard(
            TableEntry table, int systemVoters, Placement placement, String placementLines) {
        Guarantees guarantees =
                switch (Protocols.REGISTRY.guarantees(table.policy())) {
                    case ParseResult.Value<Guarantees>(Guarantees all) -> all;
                    case ParseResult.Invalid<Guarantees>(String message) ->
                            throw CapstanException.refused(ErrorCode.MALFORMED, message);
                };
        return ShortCard.of(table.name(), guarantees, placement)
                .withLines(placementLines)
                .withLines(GuaranteeCard.systemGroupLine(guarantees, systemVoters));
    }

    /// With the options by which this command has reached the cluster.
    static String showCommand(String table, ServerOptions server) {
        return ShortCard.showCommand(table) + server.asArguments();
    }

    private static boolean lacksSpares(CapstanClient client, TableEntry table) {
        return table.policy().quorum().filter(QuorumPolicy::sloppy).isPresent()
                && client.shards().stream()
                        .filter(shard -> shard.table().equals(table.id()))
                        .allMatch(shard -> shard.spares().isEmpty());
    }

    @Command(name = "list", description = "Lists all tables.", mixinStandardHelpOptions = true)
    int list(
            @Mixin ServerOptions server,
            @Option(names = "--json", description = "Print JSON, one object per line.")
                    boolean json) {
        return server.withCatalog(
                terminal,
                (client, map) -> {
                    Map<String, String> sqlTables = SqlTableNames.read(client, map.tables());
                    List<TableId> directories = Directories.tables(map);
                    for (TableEntry table : map.tables()) {
                        Map<String, String> fields =
                                options(table, directories.contains(table.id()));
                        if (sqlTables.containsKey(table.name()))
                            fields.put("sql_tables", sqlTables.get(table.name()));
                        terminal.out().println(json ? json(table, fields) : line(table, fields));
                    }
                    return ExitCode.OK;
                });
    }

    @Command(
            name = "show",
            description = "Prints all guarantees of a table.",
            mixinStandardHelpOptions = true)
    int show(
            @Mixin ServerOptions server,
            @Parameters(paramLabel = "NAME", description = "The table's name.") String name,
            @Option(names = "--json", description = "Print JSON.") boolean json) {
        return server.withCatalog(
                terminal,
                (client, map) -> {
                    var tables = new TableResolver(client);
                    TableEntry table = tables.open(name, TableResolver.Use.INSPECT, map::table);
                    PlacementCard places = ClusterPlacements.card(map, table, Protocols.REGISTRY);
                    terminal.out()
                            .println(
                                    json
                                            ? json(table, places)
                                            : places.addTo(
                                                            card(
                                                                    table,
                                                                    places.placement(),
                                                                    map.systemVoters()))
                                                    + tables.cardLines(table));
                    map.policyChange(table.id())
                            .filter(PolicyChange::isRunning)
                            .ifPresent(change -> noteChange(change, map.progress(change)));
                    return ExitCode.OK;
                });
    }

    @Command(
            name = "drop",
            description = "Drops a table with all its rows, permanently and without confirmation.",
            mixinStandardHelpOptions = true)
    int drop(
            @Mixin ServerOptions server,
            @Parameters(paramLabel = "NAME", description = "The table's name.") String name,
            @Option(names = "--json", description = "Print JSON.") boolean json) {
        return withTable(
                server,
                name,
                client -> {
                    var _ = new TableResolver(client).storedName(name, TableResolver.Use.OVERWRITE);
                    new DropRisk(client, name)
                            .warning()
                            .ifPresent(text -> terminal.err().println("warning: " + text));
                    BackupLogs.visibleTo(client)
                            .awaitPresent()
                            .forEach(text -> terminal.err().println("warning: " + text));
                    client.dropTable(name);
                    return json
                            ? new JsonObject().put("dropped", name).toString()
                            : "dropped " + name;
                });
    }

    private void noteChange(PolicyChange change, String progress) {
        terminal.err()
                .println(
                        "note: being altered ("
                                + TableAlterCommand.difference(change.from(), change.to())
                                + "); "
                                + progress
                                + ". Until that is done, rely only on what both policies"
                                + " guarantee");
    }

    /// Runs `action`, and prints its result.
    private int withTable(
            ServerOptions server, String name, Function<CapstanClient, String> action) {
        return server.withClient(
                terminal,
                "`capstan table show " + name + "` shows whether the table exists",
                client -> {
                    terminal.out().println(action.apply(client));
                    return ExitCode.OK;
                });
    }

    /// The table's guarantees, as text, with a system group of so many voters.
    private static String card(TableEntry table, Placement placement, int systemVoters) {
        return switch (Protocols.REGISTRY.guarantees(table.policy())) {
            case ParseResult.Value<Guarantees>(Guarantees all) ->
                    GuaranteeCard.format(table.name(), all, placement, systemVoters);
            case ParseResult.Invalid<Guarantees>(String message) -> table.name() + ": " + message;
        };
    }

    private static String line(TableEntry table, Map<String, String> fields) {
        return table.name()
                + "  "
                + fields.entrySet().stream()
                        .map(Map.Entry::toString)
                        .collect(Collectors.joining(" "));
    }

    private static Map<String, String> options(TableEntry table, boolean hasDirectory) {
        SortedMap<String, String> options = PolicyOptions.toOptions(table.policy());
        return hasDirectory ? DirectoryOptions.ofDirectoryTable(options) : options;
    }

    static JsonObject json(TableEntry table, boolean hasDirectory) {
        return json(table, options(table, hasDirectory));
    }

    private static JsonObject json(TableEntry table, Map<String, String> fields) {
        return new JsonObject().put("table", table.name()).putAll(fields);
    }

    /// As when its port creates it, a gateway's table gets its replicas as nodes join.
    private static void createGrowing(
            CapstanClient client,
            AdminOperation.CreateTable creation,
            SortedMap<String, String> placement) {
        var placements = new ClusterPlacements(client);
        placements.create(creation, placements.withDeclared(placement, DeclaredReplicas.DEFAULT));
    }
}
