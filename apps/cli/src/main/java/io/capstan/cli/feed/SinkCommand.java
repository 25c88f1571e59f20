package io.capstan.cli.feed;

import static io.capstan.sqlstore.sink.SinkDefinition.KIND;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.SqlPath;
import io.capstan.cli.common.TableResolver;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.common.TextTable;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.job.StandingJobs;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.consistency.Durations;
import io.capstan.core.format.Feature;
import io.capstan.core.time.HybridTime;
import io.capstan.json.JsonObject;
import io.capstan.sqlstore.sink.SinkDefinition;
import io.capstan.sqlstore.sink.SinkProgress;
import io.capstan.sqlstore.sink.SinkView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan sink`: feeds that the cluster delivers.
@Command(
        name = "sink",
        description =
                "Delivers the changes of tables to topics, Kafka, a webhook or a search engine.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class SinkCommand implements Runnable {
    /// Longer than a sink waits for its target to connect, to name its topics and to take a batch.
    private static final Duration START_TIMEOUT = Duration.ofSeconds(50);

    private static final Duration POLL = Duration.ofMillis(250);

    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    public SinkCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    static final class OneSink {
        @Parameters(paramLabel = "NAME", description = "The sink.")
        private String name = "";
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(),
                "name a command: create, list, show, alter, pause, resume, resync, take-over or drop");
    }

    @Command(
            name = "create",
            description = "Creates a sink, and waits for its first checkpoint.",
            mixinStandardHelpOptions = true)
    int create(
            @Mixin ServerOptions server,
            @Mixin OneSink sink,
            @Mixin SinkOptions options,
            @Option(
                            names = "--database",
                            paramLabel = "NAME",
                            defaultValue = "",
                            description =
                                    "The SQL database of the tables; none for key-value tables.")
                    String database,
            @Option(
                            names = "--topic-prefix",
                            paramLabel = "TEXT",
                            description =
                                    "Topics and indexes are TEXT.SCHEMA.TABLE (default: the sink's name).")
                    @Nullable String prefix,
            @Option(
                            names = "--no-transactions",
                            description =
                                    "For brokers without Kafka's transactions, such as Event Hubs Standard.")
                    boolean avoidsTransactions,
            @Option(names = "--no-wait", description = "Return once the sink is stored.")
                    boolean returnsAtOnce) {
        Supplier<SinkDefinition> wanted =
                () ->
                        options.newSink(
                                database, prefix == null ? sink.name : prefix, avoidsTransactions);
        var _ = checked(server, wanted); // A wrong usage shows without a cluster.

        Bytes connection = checked(server, options::connection);
        return server.withClient(
                terminal,
                client -> {
                    options.resolveTables(new TableResolver(client), database);
                    SinkDefinition definition = checked(server, wanted);
                    warnOfMissingResolvedTimes(new TableResolver(client), definition);
                    if (definition.hasOwnTopics())
                        client.requireActive(Feature.TOPICS, "a sink to the cluster's topics");
                    if (definition.hasIndexes())
                        client.requireActive(Feature.SEARCH_SINKS, "a sink to a search engine");
                    else noteEarlierRows(sink.name);
                    new StandingJobs(client)
                            .create(
                                    KIND,
                                    sink.name,
                                    SinkDefinition.CODEC.encode(definition),
                                    connection);
                    terminal.out()
                            .println(
                                    "created sink "
                                            + sink.name
                                            + " with the "
                                            + (definition.hasIndexes() ? "indexes " : "topics ")
                                            + String.join(", ", definition.topics()));
                    return returnsAtOnce ? ExitCode.OK : awaitStart(client, sink.name);
                });
    }

    private int awaitStart(CapstanClient client, String name) {
        HybridTime start = SinkView.of(client, name).status().job().checkpoint().reached();
        long endNanos = client.runtime().monotonicNanos() + START_TIMEOUT.toNanos();
        while (client.runtime().monotonicNanos() - endNanos < 0) {
            StandingJob job = SinkView.of(client, name).status().job();
            if (!job.problem().isEmpty()) {
                terminal.err()
                        .println(
                                "capstan sink create: "
                                        + job.problem()
                                        + "\nThe sink keeps its changes and goes on trying; to remove it, run: capstan sink drop "
                                        + name);
                return ExitCode.FAILED;
            }
            if (SinkProgress.of(job).delivered() > 0 || job.checkpoint().reached().isAfter(start))
                return ExitCode.OK;
            client.runtime().sleep(POLL);
        }
        terminal.err()
                .println(
                        "capstan sink create: the sink has reached no checkpoint within "
                                + Durations.format(START_TIMEOUT)
                                + ", and goes on trying; follow it with: capstan sink show "
                                + name);
        return ExitCode.UNKNOWN;
    }

    @Command(
            name = "list",
            description = "Lists the sinks with their lag.",
            mixinStandardHelpOptions = true)
    int list(
            @Mixin ServerOptions server,
            @Option(names = "--json", description = "Print JSON.") boolean json) {
        return server.withClient(
                terminal,
                client -> {
                    List<SinkView> sinks = SinkView.all(client);
                    TextTable rows = new TextTable("SINK", "STATE", "LAG", "NODE", "TO", "PROBLEM");
                    for (SinkView each : sinks)
                        rows.row(
                                each.status().job().name(),
                                each.state(),
                                each.lagSeconds() + "s",
                                each.status().node(),
                                each.definition().target(),
                                each.problem());
                    if (json)
                        sinks.forEach(each ->
                                terminal.out().println(new JsonObject().putAll(each.facts())));
                    else
                        (sinks.isEmpty() ? List.of("there are no sinks") : rows.lines())
                                .forEach(terminal.out()::println);
                    return ExitCode.OK;
                });
    }

    @Command(name = "show", description = "Shows one sink.", mixinStandardHelpOptions = true)
    int show(
            @Mixin ServerOptions server,
            @Mixin OneSink sink,
            @Option(names = "--json", description = "Print JSON.") boolean json) {
        return server.withClient(
                terminal,
                client -> {
                    Map<String, Object> facts = SinkView.of(client, sink.name).facts();
                    if (json) terminal.out().println(new JsonObject().putAll(facts));
                    else
                        facts.forEach((name, value) -> {
                            if (!value.equals(""))
                                terminal.out().printf("%-12s %s%n", name.replace('_', ' '), value);
                        });
                    return ExitCode.OK;
                });
    }

    @Command(
            name = "alter",
            description = "Adds or removes tables, or changes options or credentials.",
            mixinStandardHelpOptions = true)
    int alter(
            @Mixin ServerOptions server,
            @Mixin OneSink sink,
            @Mixin SinkOptions options,
            @Option(
                            names = "--remove-table",
                            paramLabel = "TABLE",
                            description = "Stop delivering this table.")
                    @Nullable List<String> removed) {
        Bytes connection = checked(server, options::connection);
        return redefine(
                server,
                sink,
                "altered",
                connection,
                (view, names) -> {
                    options.resolveTables(names, view.definition().database());
                    SinkDefinition changed = options.appliedTo(view.definition());
                    if (!changed.hasIndexes()
                            && changed.tables().size() > view.definition().tables().size())
                        noteEarlierRows(sink.name);
                    SinkDefinition remaining =
                            edited(
                                    names,
                                    changed,
                                    removed == null ? List.of() : removed,
                                    Map::remove);
                    warnOfMissingResolvedTimes(names, remaining);
                    return remaining;
                });
    }

    @Command(
            name = "resync",
            description = "Sends tables anew: a truncation, then all rows.",
            mixinStandardHelpOptions = true)
    int resync(
            @Mixin ServerOptions server,
            @Mixin OneSink sink,
            @Option(
                            names = "--table",
                            paramLabel = "TABLE",
                            description = "Default: the tables that have stopped.")
                    @Nullable List<String> named) {
        return redefine(
                server,
                sink,
                "resyncing",
                Bytes.EMPTY,
                (view, names) ->
                        edited(
                                names,
                                view.definition(),
                                named == null ? stoppedTables(view) : named,
                                (tables, table) -> tables.merge(table, 1L, Long::sum)));
    }

    private static List<String> stoppedTables(SinkView view) {
        List<String> stopped =
                SinkProgress.of(view.status().job()).tables().stream()
                        .filter(each -> each.stage() == SinkProgress.Stage.STOPPED)
                        .map(SinkProgress.Position::table)
                        .toList();
        if (stopped.isEmpty())
            throw new IllegalArgumentException(
                    "no table of the sink has stopped; name one with --table");
        return stopped;
    }

    private static SinkDefinition edited(
            TableResolver names,
            SinkDefinition sink,
            List<String> named,
            BiConsumer<Map<String, Long>, String> edit) {
        SortedMap<String, Long> tables = new TreeMap<>(sink.tables());
        for (String typed : named) {
            String table =
                    tables.containsKey(typed)
                            ? typed
                            : SqlPath.spelledAsIn(
                                    tables.keySet(),
                                    sink.database(),
                                    names.sourceOfChanges(sink.database(), typed));
            if (!tables.containsKey(table))
                throw new IllegalArgumentException(
                        "the sink has no table "
                                + table
                                + ", but "
                                + String.join(", ", tables.keySet()));
            edit.accept(tables, table);
        }
        return sink.withTables(tables);
    }

    private int redefine(
            ServerOptions server,
            OneSink sink,
            String done,
            Bytes connection,
            BiFunction<SinkView, TableResolver, SinkDefinition> edit) {
        return change(
                server,
                sink,
                done,
                jobs ->
                        jobs.alter(
                                KIND,
                                sink.name,
                                SinkDefinition.CODEC.encode(
                                        checked(
                                                server,
                                                () ->
                                                        edit.apply(
                                                                SinkView.of(
                                                                        jobs.client(), sink.name),
                                                                new TableResolver(jobs.client())))),
                                connection));
    }

    @Command(
            name = "pause",
            description = "Stops sending; the changes are kept for --max-lag.",
            mixinStandardHelpOptions = true)
    int pause(@Mixin ServerOptions server, @Mixin OneSink sink) {
        return change(server, sink, "paused", jobs -> jobs.pause(KIND, sink.name));
    }

    @Command(
            name = "resume",
            description = "Continues a paused sink.",
            mixinStandardHelpOptions = true)
    int resume(@Mixin ServerOptions server, @Mixin OneSink sink) {
        return change(server, sink, "resumed", jobs -> jobs.resume(KIND, sink.name));
    }

    @Command(
            name = "take-over",
            description = "Makes you the owner of a sink, so that it runs with your rights.",
            mixinStandardHelpOptions = true)
    int takeOver(@Mixin ServerOptions server, @Mixin OneSink sink) {
        return change(server, sink, "took over", jobs -> jobs.takeOver(KIND, sink.name));
    }

    @Command(
            name = "drop",
            description = "Removes a sink, and gives up what it has not delivered.",
            mixinStandardHelpOptions = true)
    int drop(@Mixin ServerOptions server, @Mixin OneSink sink) {
        return change(server, sink, "dropped", jobs -> jobs.drop(KIND, sink.name));
    }

    private int change(
            ServerOptions server, OneSink sink, String done, Consumer<StandingJobs> request) {
        return server.withClient(
                terminal,
                client -> {
                    request.accept(new StandingJobs(client));
                    terminal.out().println(done + " sink " + sink.name);
                    return ExitCode.OK;
                });
    }

    private static <T> T checked(ServerOptions server, Supplier<T> fromOptions) {
        try {
            return fromOptions.get();
        } catch (IllegalArgumentException invalid) {
            throw server.usage(String.valueOf(invalid.getMessage()));
        }
    }

    private void noteEarlierRows(String sink) {
        terminal.err()
                .println(
                        "note: consumers keep the rows that a topic had before its table joined this sink; if there are any, run: capstan sink resync "
                                + sink
                                + " --table TABLE");
    }

    private void warnOfMissingResolvedTimes(TableResolver names, SinkDefinition sink) {
        if (sink.resolvedInterval().isZero() || sink.database().isEmpty()) return;
        for (String table : names.availableAmong(sink.database(), sink.tables().keySet()))
            terminal.err()
                    .println(
                            "warning: topic "
                                    + sink.topicOf(table)
                                    + " gets no resolved times, because "
                                    + table
                                    + " is an available table; its consumers must not wait for them");
    }
}
