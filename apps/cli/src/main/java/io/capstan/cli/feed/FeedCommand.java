package io.capstan.cli.feed;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.ServerOptions;
import io.capstan.cli.common.SqlPath;
import io.capstan.cli.common.TableResolver;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.Trait;
import io.capstan.core.feed.FeedCursor;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.time.HybridTime;
import io.capstan.server.port.IoErrorText;
import io.capstan.sqlstore.change.SqlFeed;
import io.capstan.transfer.change.ChangeLines;
import io.capstan.transfer.change.CursorFile;
import io.capstan.transfer.change.FeedWriter;
import io.capstan.transfer.change.KeyValueLines;
import io.capstan.transfer.write.RowSink;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan feed`: the changes of a table as lines of JSON.
@Command(
        name = "feed",
        description = {
            "Prints the changes of a table as lines of JSON, until it is stopped.",
            "With --database, TABLE is a SQL table, and rows come in Debezium's envelope.",
            "A TIME is now, an age such as 5m, an instant such as 2030-01-31T12:00:00Z,",
            "or the time or resolved time of an earlier line."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Exit codes: 0 reached --until or the pipe was closed, 1 failed, 64 wrong usage."
        })
public final class FeedCommand implements Callable<Integer> {
    private static final Instant LAST_TIME = Instant.parse("3000-01-01T00:00:00Z");

    private final Terminal terminal;

    @Mixin private ServerOptions server = new ServerOptions();

    @Parameters(
            paramLabel = "TABLE",
            description =
                    "A key-value table, DATABASE/SCHEMA/TABLE, or with --database [SCHEMA.]TABLE.")
    private String table = "";

    @Option(
            names = "--database",
            paramLabel = "NAME",
            description = "The SQL database of the table.")
    private @Nullable String database;

    @Option(names = "--scan", description = "Begin with all rows as they were at the start.")
    private boolean scan;

    @Option(
            names = "--from",
            paramLabel = "TIME",
            description = "Start after this time (default: now).")
    private @Nullable String from;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "Stop once all changes up to this time are printed.")
    private @Nullable String until;

    @Option(names = "--cursor", paramLabel = "TEXT", description = "Continue after this cursor.")
    private @Nullable String cursor;

    @Option(
            names = "--cursor-file",
            paramLabel = "FILE",
            description =
                    "Save the cursor here. If the file exists, continue after it instead of --from and --scan.")
    private @Nullable Path cursorFile;

    @Option(
            names = "--resolved",
            description = "Also print the times up to which all changes are printed.")
    private boolean resolved;

    @Option(
            names = "--prefix",
            paramLabel = "KEY",
            description = "Only keys with this beginning; not for SQL.")
    private String prefix = "";

    @Option(
            names = "--previous",
            description = "Add the value that a change replaces; SQL always has it.")
    private boolean previous;

    public FeedCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (cursor != null && (from != null || scan))
            throw server.usage("--cursor says where to start; omit --from and --scan");
        takeName(table);
        FeedOptions options = options();
        Optional<HybridTime> end = Optional.ofNullable(until).map(text -> time("--until", text));
        return server.withClient(
                terminal,
                client -> {
                    takeName(
                            new TableResolver(client)
                                    .sourceOfChanges(database == null ? "" : database, table));
                    return print(client, options, end);
                });
    }

    private void takeName(String name) {
        if (database == null) database = SqlPath.parse(name).map(SqlPath::database).orElse(null);
        table = database == null ? name : SqlPath.within(database, name);
        if (database != null && !prefix.isEmpty())
            throw server.usage("a SQL table has no keys for --prefix; omit it");
    }

    private FeedOptions options() {
        try {
            FeedOptions options = FeedOptions.DEFAULT.withPrefix(Bytes.utf8(prefix));
            if (scan) options = options.withFirstScan();
            if (previous) options = options.withPrevious();
            if (from == null || from.equals("now")) return options;
            return options.withStartTime(time("--from", from));
        } catch (IllegalArgumentException e) {
            throw server.usage(String.valueOf(e.getMessage()));
        }
    }

    private HybridTime time(String option, String text) {
        Instant now = Instant.now();
        try {
            if (text.matches("\\d{15,19}")) return new HybridTime(Long.parseLong(text));
            Instant time =
                    text.equals("now")
                            ? now
                            : Durations.parse(text)
                                            instanceof ParseResult.Value<Duration>(Duration age)
                                    ? now.minus(age)
                                    : Instant.parse(text);
            if (time.isAfter(Instant.EPOCH) && time.isBefore(LAST_TIME))
                return HybridTime.ofMillis(time.toEpochMilli());
        } catch (DateTimeException | NumberFormatException e) {
            throw wrongTime(option, text);
        }
        throw wrongTime(option, text);
    }

    private RuntimeException wrongTime(String option, String text) {
        return server.usage(
                option
                        + " takes now, an age such as 5m, or an instant such as 2030-01-31T12:00:00Z, not '"
                        + text
                        + "'");
    }

    private int print(CapstanClient client, FeedOptions options, Optional<HybridTime> end) {
        Optional<CursorFile> file = Optional.ofNullable(cursorFile).map(CursorFile::new);
        try (RowSink sink = RowSink.of(RowSink.STANDARD_OUTPUT, terminal.out());
                ChangeLines feed =
                        open(
                                client,
                                options,
                                cursor != null || file.isEmpty()
                                        ? Optional.ofNullable(cursor)
                                        : file.get().read())) {
            new FeedWriter(sink.out(), file, resolved, end, why -> say("waiting: " + why))
                    .run(feed);
            return ExitCode.OK;
        } catch (FeedWriter.OutputFailure e) {
            if (String.valueOf(e.getMessage()).contains("Broken pipe")) return ExitCode.OK;
            say("cannot write the output: " + e.getMessage());
        } catch (IOException e) {
            say("cannot use " + cursorFile + ": " + IoErrorText.of(e));
        } catch (IllegalArgumentException invalidCursor) {
            say(String.valueOf(invalidCursor.getMessage()));
        }
        return ExitCode.FAILED;
    }

    private ChangeLines open(CapstanClient client, FeedOptions options, Optional<String> after) {
        if (database != null) return openSql(client, options, after);
        try {
            if (!client.table(table).policy().has(Trait.ONE_ORDER) && needsResolvedTimes())
                throw lacksResolvedTimes();
            return new KeyValueLines(
                    client.watch(
                            table,
                            after.map(FeedCursor::parse).map(options::withCursor).orElse(options)));
        } catch (CapstanException e) {
            if (!e.is(ErrorCode.UNKNOWN_TABLE)) throw e;
            throw CapstanException.refused(
                    ErrorCode.UNKNOWN_TABLE,
                    "there is no key-value table '"
                            + table
                            + "'; for a SQL table add --database NAME");
        }
    }

    private ChangeLines openSql(CapstanClient client, FeedOptions options, Optional<String> after) {
        String of = Objects.requireNonNull(database);
        SqlFeed feed =
                after.isPresent()
                        ? SqlFeed.resume(
                                client, of, table, after.get(), options, System::currentTimeMillis)
                        : SqlFeed.start(client, of, table, options, System::currentTimeMillis);
        if (feed.hasResolvedTimes() || !needsResolvedTimes()) return new SqlLines(feed);
        feed.close();
        throw lacksResolvedTimes();
    }

    private boolean needsResolvedTimes() {
        return resolved || until != null;
    }

    private CapstanException lacksResolvedTimes() {
        return CapstanException.refused(
                ErrorCode.FEED_UNSUPPORTED,
                "table "
                        + table
                        + " has no leader, so its feed has no resolved time; omit --resolved and --until");
    }

    private void say(String text) {
        terminal.err().println("capstan feed: " + text);
    }
}
