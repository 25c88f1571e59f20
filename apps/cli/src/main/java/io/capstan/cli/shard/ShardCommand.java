package io.capstan.cli.shard;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.TableResolver;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.status.StatusQuery;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.StatisticsReader;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.statistics.ClusterStatistics;
import io.capstan.server.health.ClusterReport;
import io.capstan.sqlstore.SqlKeyNames;
import io.capstan.sqlstore.SqlTableNames;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan shard`: shows where shards are placed, splits and merges them, and compares the rows of
/// their replicas.
@Command(
        name = "shard",
        description = "Lists, splits and merges shards, and compares their replicas.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class ShardCommand implements Runnable {
    /// The pause before replicas that differ are compared again.
    private static final long PAUSE_NANOS = 50_000_000;

    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    private ShardCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    public static CommandLine with(Terminal terminal) {
        return new CommandLine(new ShardCommand(terminal))
                .addSubcommand(new BoundsCommand.Split(terminal))
                .addSubcommand(new BoundsCommand.Merge(terminal));
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "name a command: list, verify, split or merge");
    }

    @Command(
            name = "list",
            description = "Lists shards with key range, leader, epoch, replicas, size and load.",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin ServerOptions server,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "TABLE",
                            description = "Only shards of this table.")
                    @Nullable String table,
            @Option(names = "--json", description = "Print JSON, one object per line.")
                    boolean json) {
        return withShards(
                server,
                (client, catalog, lines) -> {
                    Optional<ClusterReport> report = StatusQuery.of(server);
                    List<ShardDescriptor> shards = shards(client, catalog, table);
                    SqlKeyNames sqlNames = SqlKeyNames.of(client);
                    lines.of(
                                    shards,
                                    shard -> leader(report, shard),
                                    shard -> sqlNames.contentOf(lines.table(shard), shard),
                                    statistics(client, shards),
                                    json)
                            .forEach(terminal.out()::println);
                    return ExitCode.OK;
                });
    }

    /// Runs `action` with a client, the catalog, and a formatter that knows the names of tables and
    /// nodes.
    private int withShards(ServerOptions server, ShardAction action) {
        return server.withCatalog(
                terminal,
                (client, catalog) ->
                        action.with(
                                client,
                                catalog,
                                new ShardFormatter(catalog.tables(), catalog.nodes())));
    }

    private interface ShardAction {
        int with(CapstanClient client, ClusterCatalog catalog, ShardFormatter lines);
    }

    /// The list is of use without figures too, as for a user who may not see them.
    private static ClusterStatistics statistics(
            CapstanClient client, List<ShardDescriptor> shards) {
        List<TableId> tables = shards.stream().map(ShardDescriptor::table).distinct().toList();
        StatisticsReader reader = StatisticsReader.of(client);
        try {
            return tables.size() == 1
                    ? reader.table(tables.getFirst(), false)
                    : reader.cluster(false);
        } catch (CapstanException _) {
            return ClusterStatistics.UNKNOWN;
        }
    }

    private static String leader(Optional<ClusterReport> report, ShardDescriptor shard) {
        return report.map(r -> r.leaderName(shard.shard().value())).orElse("?");
    }

    @Command(
            name = "verify",
            description = "Compares the rows of all replicas of each shard as of one time.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "Exit codes: 0 all equal, 1 some differ, 2 some did not answer, 64 wrong usage."
            })
    int verify(
            @Mixin ServerOptions server,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "TABLE",
                            description = "Only shards of this table.")
                    @Nullable String table,
            @Option(names = "--json", description = "Print JSON, one object per line.")
                    boolean json,
            @Option(
                            names = "--wait",
                            paramLabel = "TIME",
                            defaultValue = "0ms",
                            description =
                                    "Repeat the comparison until the replicas are equal, for at"
                                            + " most this long in total.")
                    String wait) {
        long until = System.nanoTime() + time(server, wait).toNanos();
        return withShards(
                server,
                (client, catalog, lines) -> {
                    ShardVerifier verification = new ShardVerifier(client, lines);
                    int code = ExitCode.OK;
                    List<ShardDescriptor> shards = shards(client, catalog, table);
                    if (!json) noteSqlNames(client, catalog, shards);
                    for (ShardDescriptor shard : shards) {
                        ShardVerifier.Finding finding = verification.verify(shard);
                        while (!finding.isEqual() && System.nanoTime() < until) {
                            LockSupport.parkNanos(this, PAUSE_NANOS);
                            finding = verification.verify(shard);
                        }
                        terminal.out().println(json ? finding.json() : finding.line());
                        terminal.out().flush();
                        code = worse(code, finding);
                    }
                    return code;
                });
    }

    /// On standard error, because scripts read the stored names in the results.
    private void noteSqlNames(
            CapstanClient client, ClusterCatalog catalog, List<ShardDescriptor> shards) {
        List<TableEntry> tables =
                catalog.tables().stream()
                        .filter(table ->
                                shards.stream().anyMatch(shard -> shard.table().equals(table.id())))
                        .toList();
        Map<String, String> names = SqlTableNames.read(client, tables);
        for (TableEntry table : tables)
            if (names.containsKey(table.name()))
                terminal.err()
                        .println("note: " + table.name() + " holds " + names.get(table.name()));
    }

    private static Duration time(ServerOptions server, String text) {
        return switch (ServerOptions.time(text)) {
            case ParseResult.Value<Duration>(Duration time) -> time;
            case ParseResult.Invalid<Duration>(String message) ->
                    throw server.usage("--wait: " + message);
        };
    }

    /// A difference takes precedence over a missing answer.
    private static int worse(int code, ShardVerifier.Finding finding) {
        return switch (finding.verdict()) {
            case EQUAL -> code;
            case DIFFERENT -> ExitCode.FAILED;
            case UNKNOWN -> code == ExitCode.FAILED ? code : ExitCode.UNKNOWN;
        };
    }

    private static List<ShardDescriptor> shards(
            CapstanClient client, ClusterCatalog catalog, @Nullable String table) {
        List<ShardDescriptor> all = catalog.shards();
        if (table == null) return all;
        TableId id =
                new TableResolver(client)
                        .open(table, TableResolver.Use.INSPECT, catalog::table)
                        .id();
        return all.stream().filter(shard -> shard.table().equals(id)).toList();
    }
}
