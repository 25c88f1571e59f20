package io.capstan.cli.status;

import io.capstan.cli.backup.ScheduleView;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.job.RemovalFormatter;
import io.capstan.client.net.Address;
import io.capstan.core.catalog.TableEntry;
import io.capstan.server.health.ClusterReport;
import io.capstan.sqlstore.SqlTableNames;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `capstan status`: shows nodes, jobs, tables, shards and their leaders.
@Command(
        name = "status",
        description =
                "Shows nodes, suspicions with their reasons, running jobs, tables, shards and"
                        + " leaders.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Exit codes: 0 healthy, 1 something is down or has no leader, 64 wrong usage."
        })
public final class StatusCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin private ServerOptions server = new ServerOptions();

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    public StatusCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        List<Address> contacts = server.addresses();
        boolean noneListening = ServerOptions.noneListening(contacts);
        Optional<ClusterReport> report = noneListening ? Optional.empty() : StatusQuery.of(server);
        if (report.isEmpty()) {
            terminal.err()
                    .println(
                            "capstan status: no node answers at "
                                    + contacts
                                    + (noneListening
                                            ? "; start a cluster with ./capstan demo, or name a node with --server"
                                            : "; check that this is a node's native port (7400 by default), not its SQL or admin port, and that the node is reachable"));
            return ExitCode.FAILED;
        }
        return server.withCatalog(
                terminal,
                (client, map) -> {
                    List<TableEntry> tables = map.tables();
                    RemovalFormatter removals = RemovalFormatter.of(map);
                    JobNotices jobs = JobNotices.of(map);
                    LocalityColumn localities = LocalityColumn.of(map);
                    List<String> lines =
                            json
                                    ? new StatusFormatter(
                                                    report.get(),
                                                    tables,
                                                    removals,
                                                    jobs,
                                                    ReplicaNotices.of(map),
                                                    localities)
                                            .json()
                                    : new StatusFormatter(
                                                    report.get(),
                                                    SqlTableNames.renamed(client, tables),
                                                    removals,
                                                    jobs,
                                                    ReplicaNotices.of(map),
                                                    localities)
                                            .lines();
                    lines.forEach(terminal.out()::println);
                    ScheduleView.statusLines(client, jobs.unfinished(), !map.isFallback(), json)
                            .forEach(terminal.out()::println);
                    return report.get().isHealthy() ? ExitCode.OK : ExitCode.FAILED;
                });
    }
}
