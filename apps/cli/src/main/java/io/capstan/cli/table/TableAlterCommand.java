package io.capstan.cli.table;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.TableResolver;
import io.capstan.cli.common.Terminal;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.ClusterPlacements;
import io.capstan.client.net.Directories;
import io.capstan.core.catalog.SystemGroupSize;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.directory.Directory;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.CopyRules;
import io.capstan.core.policy.FeedSupport;
import io.capstan.core.policy.PlacementCard;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.policy.ShortCard;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.json.JsonObject;
import io.capstan.node.Protocols;
import io.capstan.node.control.TableCreation;
import io.capstan.node.control.copy.CopyableTables;
import io.capstan.server.postgres.KeyspaceConversion;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sqlstore.SqlTableNames;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan table alter`: changes a table's policy, and prints the new guarantees once they hold.
@Command(
        name = "alter",
        description = {
            "Changes a table's policy online, and prints the new guarantees.",
            "Options that are not named stay as they are; none removes a floor or a ttl.",
            "For another replication, partitioning or shards, a job copies the table.",
            "All nodes must be up. The change continues if this command is interrupted."
        },
        mixinStandardHelpOptions = true)
final class TableAlterCommand implements Callable<Integer> {
    private static final long PROGRESS_INTERVAL_NANOS = 1_000_000_000L;

    private final Terminal terminal;
    private final PolicyFlags flags = new PolicyFlags(true);

    @Mixin private ServerOptions server = new ServerOptions();
    @Mixin private PlacementFlags placementFlags = new PlacementFlags();

    @Parameters(paramLabel = "NAME", description = "The table's name.")
    private String name = "";

    @Option(names = "--dry-run", description = "Print the guarantees, and change nothing.")
    private boolean dryRun;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    private String lastProgress = "";
    private long lastProgressNanos = System.nanoTime();

    private TableAlterCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    static CommandLine with(Terminal terminal) {
        TableAlterCommand alter = new TableAlterCommand(terminal);
        CommandLine line = new CommandLine(alter);
        line.getCommandSpec().addMixin("policy", alter.flags.spec());
        return line;
    }

    @Override
    public Integer call() {
        SortedMap<String, String> placement = placementFlags.given(server);
        if (!placement.isEmpty()) {
            if (!flags.given().isEmpty() || dryRun)
                throw server.usage(
                        "--placement and --leader-preference need a command of their own, without --dry-run and the options of the policy");
        } else if (flags.given().isEmpty())
            throw server.usage("name an option to change, such as --replicas 5");
        try {
            if (!placement.isEmpty())
                return server.withClient(
                        terminal, "repeat the command", client -> place(client, placement));
            return server.withClient(
                    terminal, "repeat the command to wait for the change", this::alter);
        } catch (SqlException failure) {
            terminal.err().println("capstan table alter: " + failure.getMessage());
            Stream.of(failure.detail(), failure.hint())
                    .filter(Objects::nonNull)
                    .forEach(terminal.err()::println);
            return failure.code().equals("08007") ? ExitCode.UNKNOWN : ExitCode.FAILED;
        }
    }

    private int place(CapstanClient client, SortedMap<String, String> options) {
        TableEntry table = resolve(client);
        noteTablesThatStay(client);
        // SQL's statements stay within a region only if its own catalog has the placement too.
        List<String> held = placeableSqlTables(client, table);
        if (held.size() == 1) {
            name = KeyspaceConversion.run(client, name, options, _ -> {});
            table = client.table(name).entry();
        } else {
            new ClusterPlacements(client).place(name, options);
            for (String path : held)
                terminal.err()
                        .println(
                                "warning: SQL and pg_dump do not know this placement of "
                                        + path
                                        + ", which shares its shards; to set it there, use ALTER TABLE");
        }
        ClusterCatalog catalog = client.catalog(ReadOptions.DEFAULT);
        PlacementCard places = ClusterPlacements.card(catalog, table, Protocols.REGISTRY);
        terminal.out()
                .println(
                        json
                                ? TableCommand.json(table, places)
                                : SqlTableNames.withDefinition(
                                                TableCommand.shortCard(
                                                        table, catalog.systemVoters(), places),
                                                client,
                                                name)
                                        .format(name, TableCommand.showCommand(name, server)));
        terminal.err()
                .println(
                        ClusterJobs.settings(catalog).balancing()
                                ? "note: the balancer moves replicas and leaders in the background; see capstan balance --explain"
                                : "note: nothing moves while balancing is paused; to continue, run: capstan balance resume");
        return ExitCode.OK;
    }

    /// The paths of those in the stored table whose placement belongs in their database's catalog.
    private List<String> placeableSqlTables(CapstanClient client, TableEntry stored) {
        if (KeyspaceNames.databaseOf(name).isEmpty()
                || KeyspaceNames.suffix(name).isEmpty()
                || KeyspaceNames.isDirectory(name)
                || !stored.policy().has(Trait.TRANSACTIONS)) return List.of();
        return new TableResolver(client).sqlPaths(name);
    }

    private void noteTablesThatStay(CapstanClient client) {
        if (!KeyspaceNames.belongsToSql(name)) return;
        List<TableEntry> others =
                client.tables().stream()
                        .filter(table -> table.name().startsWith(name + "."))
                        .toList();
        for (TableEntry table : SqlTableNames.renamed(client, others))
            terminal.err()
                    .println(
                            "warning: "
                                    + table.name()
                                    + " has shards of its own, and keeps its placement; change that with ALTER TABLE");
    }

    private int alter(CapstanClient client) {
        TableEntry old = resolve(client);
        var rules = new CopyRules(Protocols.REGISTRY, name, old.policy());
        boolean copies = rules.needsCopy(flags.given());
        boolean converts = copies && rules.hasSqlCells();
        PolicyCheck check =
                converts
                        ? rules.checkForSql(flags.given())
                        : copies
                                ? rules.check(flags.given())
                                : Protocols.REGISTRY.alter(old.policy(), flags.given());
        if (!(check instanceof PolicyCheck.Accepted(TablePolicy policy, List<String> notices)))
            throw server.usage(check.toString());
        Placement places =
                ClusterPlacements.placement(client.catalog(ReadOptions.DEFAULT), old.id());
        int oldVoters = client.catalog(ReadOptions.DEFAULT).systemVoters();
        Optional<Directory> directory =
                Directories.find(client.catalog(ReadOptions.DEFAULT), old.id());
        if (copies && !converts) {
            Optional<Refusal> refusal = CopyableTables.refusal(old, directory.isPresent());
            if (refusal.isPresent()) throw CapstanException.refused(refusal.get());
            new ClusterJobs(client).requireCopies();
        }
        TableEntry altered =
                dryRun
                        ? preview(client, old, policy)
                        : converts
                                ? convert(client)
                                : client.alterTable(name, flags.given(), this::showProgress)
                                        .entry();
        int voters =
                dryRun
                        ? Math.max(oldVoters, SystemGroupSize.forNodes(policy.replicas()))
                        : client.catalog(ReadOptions.DEFAULT).systemVoters();
        ShortCard after = card(altered, places, voters, directory);
        // Until a conversion has run, the catalog has the definition for the old policy.
        if (!json && !(dryRun && converts))
            after = SqlTableNames.withDefinition(after, client, altered.name());
        terminal.out()
                .println(
                        json
                                ? asJson(old, altered, directory.isPresent())
                                : asText(
                                        old,
                                        card(old, places, oldVoters, directory),
                                        altered,
                                        after));
        notices.forEach(notice -> terminal.err().println("note: " + notice));
        if (copies && !converts && FeedSupport.obstacle(policy).isPresent())
            terminal.err()
                    .println("note: such a table has no feed, so it cannot be copied online again");
        return ExitCode.OK;
    }

    /// The statement's cards are left out, since this command prints its own.
    private TableEntry convert(CapstanClient client) {
        String keyspace =
                KeyspaceConversion.run(
                        client,
                        name,
                        flags.given(),
                        notice -> {
                            if (notice.lines().count() == 1)
                                terminal.err().println("note: " + notice);
                        });
        terminal.err().println("note: the rows are now in " + keyspace);
        return client.table(keyspace).entry();
    }

    private static TableEntry preview(CapstanClient client, TableEntry old, TablePolicy policy) {
        if (old.id().equals(TableId.SYSTEM))
            throw CapstanException.refused(
                    ErrorCode.SYSTEM_TABLE, "the system table cannot be altered");
        Optional<Refusal> refusal =
                TableCreation.nodeCountRefusal(
                        policy, client.catalog(ReadOptions.DEFAULT).nodesTakingReplicas());
        if (refusal.isPresent()) throw CapstanException.refused(refusal.get());
        return new TableEntry(old.id(), old.name(), policy);
    }

    private void showProgress(String progress) {
        if (progress.equals(lastProgress)
                || System.nanoTime() - lastProgressNanos < PROGRESS_INTERVAL_NANOS) return;
        lastProgress = progress;
        lastProgressNanos = System.nanoTime();
        terminal.err().println(progress);
    }

    private static ShortCard card(
            TableEntry table, Placement places, int voters, Optional<Directory> directory) {
        return TableCommand.shortCard(table, voters, places, "")
                .withDirectory(directory.isPresent());
    }

    private String asText(TableEntry old, ShortCard before, TableEntry altered, ShortCard after) {
        String command = TableCommand.showCommand(altered.name(), server);
        if (old.equals(altered))
            return after.format(name, command) + "\n" + name + " has this policy already";
        return after.formatAfter(before, name, command)
                + (dryRun ? "\nwould alter " : "\naltered ")
                + name
                + ": "
                + difference(old.policy(), altered.policy());
    }

    private String asJson(TableEntry old, TableEntry altered, boolean hasDirectory) {
        return new JsonObject()
                .put("old", TableCommand.json(old, hasDirectory))
                .put("new", TableCommand.json(altered, hasDirectory))
                .put("dry_run", dryRun)
                .toString();
    }

    /// The options that differ, such as `replicas 3 -> 5`.
    static String difference(TablePolicy from, TablePolicy to) {
        return Protocols.REGISTRY.optionNames().stream()
                .filter(option -> !value(from, option).equals(value(to, option)))
                .map(option -> option + " " + value(from, option) + " -> " + value(to, option))
                .collect(Collectors.joining(", "));
    }

    private static String value(TablePolicy policy, String option) {
        return PolicyOptions.toOptions(policy)
                .getOrDefault(option, option.equals("commit_wait") ? "off" : "none");
    }

    private TableEntry resolve(CapstanClient client) {
        TableEntry table =
                new TableResolver(client)
                        .open(
                                name,
                                TableResolver.Use.AS_A_WHOLE,
                                stored -> client.table(stored).entry());
        name = table.name();
        return table;
    }
}
