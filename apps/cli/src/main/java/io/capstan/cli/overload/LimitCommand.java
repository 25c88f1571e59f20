package io.capstan.cli.overload;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.TableResolver;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.common.TextTable;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.catalog.RateLimit;
import io.capstan.json.JsonObject;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan limit`: the rate limits of users and tables.
@Command(
        name = "limit",
        description = "Limits the requests per second of users and tables, on each node.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class LimitCommand implements Runnable {
    private static final String FIND_OUT = "see capstan limit list";

    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    public LimitCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    static final class Subject {
        @Option(
                names = "--table",
                paramLabel = "TABLE",
                description = "A table, or a SQL database as sql.NAME (default: all together).")
        private String table = "";

        @Option(
                names = "--for-user",
                paramLabel = "USER",
                description = "A user (default: all together).")
        private String user = "";

        /// A wrong usage shows without a cluster, unless the name may be another one of a table.
        void check(ServerOptions server, long perSecond) {
            var _ = limit(server, table.matches(".*[./].*") ? "any" : table, perSecond);
        }

        RateLimit resolved(ServerOptions server, CapstanClient client, long perSecond) {
            return limit(server, new TableResolver(client).limitedName(table), perSecond);
        }

        private RateLimit limit(ServerOptions server, String name, long perSecond) {
            RateLimit limit = new RateLimit(name, user, perSecond);
            Optional<String> problem = limit.problem();
            if (problem.isPresent()) throw server.usage(problem.get());
            return limit;
        }
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "name a command: set, remove or list");
    }

    @Command(
            name = "set",
            description =
                    "Limits a table, a user, or a user of a table. Each node counts for itself.",
            mixinStandardHelpOptions = true)
    int set(
            @Mixin ServerOptions server,
            @Mixin Subject subject,
            @Parameters(paramLabel = "RATE", description = "Requests per second.") long rate) {
        if (rate < 1)
            throw server.usage("the rate is at least 1; capstan limit remove ends a limit");
        subject.check(server, rate);
        return server.withClient(
                terminal,
                FIND_OUT,
                client -> {
                    RateLimit limit = subject.resolved(server, client, rate);
                    new ClusterJobs(client).set(limit);
                    terminal.out()
                            .println(
                                    limit.subject()
                                            + " is limited to "
                                            + rate
                                            + " requests per second on each node");
                    return ExitCode.OK;
                });
    }

    @Command(name = "remove", description = "Removes a limit.", mixinStandardHelpOptions = true)
    int remove(@Mixin ServerOptions server, @Mixin Subject subject) {
        subject.check(server, 0);
        return server.withCatalog(
                terminal,
                (client, catalog) -> {
                    // A limit outlasts its table, whose name may now be that of a SQL table.
                    var typed = new RateLimit(subject.table, subject.user, 0);
                    RateLimit none =
                            limits(catalog).stream().anyMatch(typed::hasSubjectOf)
                                    ? typed
                                    : subject.resolved(server, client, 0);
                    if (limits(catalog).stream().noneMatch(each -> each.hasSubjectOf(none))) {
                        terminal.err()
                                .println(
                                        "capstan limit remove: "
                                                + none.subject()
                                                + " has no limit; "
                                                + FIND_OUT);
                        return ExitCode.FAILED;
                    }
                    new ClusterJobs(client).set(none);
                    terminal.out().println("removed the limit of " + none.subject());
                    return ExitCode.OK;
                });
    }

    @Command(name = "list", description = "Lists the limits.", mixinStandardHelpOptions = true)
    int list(
            @Mixin ServerOptions server,
            @Option(names = "--json", description = "Print JSON, one object per line.")
                    boolean json) {
        return server.withCatalog(
                terminal,
                (_, catalog) -> {
                    List<RateLimit> limits = limits(catalog);
                    (json ? json(limits) : lines(limits)).forEach(terminal.out()::println);
                    if (!limits.isEmpty() && !ClusterJobs.settings(catalog).protectsFromOverload())
                        terminal.err()
                                .println("no limit applies until: capstan cluster set overload=on");
                    return ExitCode.OK;
                });
    }

    private static List<RateLimit> limits(ClusterCatalog catalog) {
        return RateLimit.in(catalog.rows(RateLimit.ROWS));
    }

    private static List<String> lines(List<RateLimit> limits) {
        TextTable rows = new TextTable("TABLE", "USER", "REQUESTS/S PER NODE");
        for (RateLimit each : limits)
            rows.row(orAll(each.table()), orAll(each.user()), Long.toString(each.perSecond()));
        return rows.lines();
    }

    private static String orAll(String name) {
        return name.isEmpty() ? "(all)" : name;
    }

    private static List<String> json(List<RateLimit> limits) {
        return limits.stream()
                .map(each ->
                        new JsonObject()
                                .put("table", each.table())
                                .put("user", each.user())
                                .put("per_second", each.perSecond())
                                .toString())
                .toList();
    }
}
