package io.capstan.cli.feed;

import io.capstan.cli.common.SqlPath;
import io.capstan.cli.common.TableResolver;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import io.capstan.server.port.IoErrorText;
import io.capstan.server.sink.SinkConnection;
import io.capstan.sql.layout.StoredTableNames;
import io.capstan.sqlstore.sink.SinkDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that `capstan sink create` and `alter` share. Its methods throw an
/// `IllegalArgumentException` with a message for people.
final class SinkOptions {
    @Option(
            names = "--to",
            paramLabel = "ADDRESS",
            description =
                    "topics: for the topics of this cluster, kafka://HOST:PORT[,..], kafkas://... with TLS, opensearch+URL, elasticsearch+URL, or the URL of a webhook.")
    private String address = "";

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description = "A table to deliver; repeat it for more.")
    private List<String> tables = new ArrayList<>();

    @Option(
            names = "--sasl",
            paramLabel = "MECHANISM",
            description = "PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512.")
    private String mechanism = "";

    @Option(names = "--sasl-user", paramLabel = "NAME", description = "The user at Kafka.")
    private String user = "";

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "Has that user's password, or HTTP's header Authorization.")
    private @Nullable Path secret;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "The authorities of the target, in PEM (default: the JDK's).")
    private @Nullable Path authorities;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "A client certificate for the target.")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Its key.")
    private @Nullable Path key;

    @Option(names = "--no-scan", description = "Leave out the rows that these tables have now.")
    private boolean skipsScan;

    @Option(
            names = "--resolved",
            paramLabel = "TIME",
            description = "Send resolved times at this interval (default: 0s, none).")
    private @Nullable String resolved;

    @Option(
            names = "--max-lag",
            paramLabel = "TIME",
            description = "Keep undelivered changes for so long (default: 24h).")
    private @Nullable String maxLag;

    @Option(
            names = "--on-gap",
            paramLabel = "stop|resync",
            description = "What a table does if changes are missing (default: stop).")
    private @Nullable String onGap;

    SinkDefinition newSink(String givenDatabase, String topicPrefix, boolean avoidsTransactions) {
        if (address.isEmpty() || tables.isEmpty())
            throw new IllegalArgumentException("a sink needs --to and at least one --table");
        String database =
                givenDatabase.isEmpty() ? SqlPath.databaseAmong(tables).orElse("") : givenDatabase;
        // The name of a key-value table must not come to mean a SQL table.
        if (!database.equals(givenDatabase)
                && !tables.stream()
                        .allMatch(table ->
                                table.startsWith(database + "/")
                                        || StoredTableNames.databaseOf(table).isPresent()))
            throw new IllegalArgumentException(
                    "a sink has either key-value tables or SQL tables of one database; name each as "
                            + database
                            + "/SCHEMA/TABLE, or give --database");
        return appliedTo(
                new SinkDefinition(
                        SinkConnection.shown(address),
                        database,
                        new TreeMap<>(Map.of(SqlPath.within(database, tables.getFirst()), 0L)),
                        topicPrefix,
                        true,
                        Duration.ZERO,
                        SinkDefinition.DEFAULT_MAX_LAG,
                        false,
                        avoidsTransactions));
    }

    SinkDefinition appliedTo(SinkDefinition sink) {
        if (onGap != null && !onGap.matches("stop|resync"))
            throw new IllegalArgumentException(
                    "--on-gap takes stop or resync, not '" + onGap + "'");
        if (!address.isEmpty() && SinkDefinition.isSearchEngine(address) != sink.hasIndexes())
            throw new IllegalArgumentException(
                    "a sink cannot change between a search engine and another target, since its indexes would miss changes; create another sink");
        if (!address.isEmpty() && address.equals(SinkDefinition.OWN_TOPICS) != sink.hasOwnTopics())
            throw new IllegalArgumentException(
                    "a sink cannot change between the cluster's topics and another target; create another sink");
        SortedMap<String, Long> all = new TreeMap<>(sink.tables());
        tables.forEach(table ->
                all.putIfAbsent(SqlPath.spelledAsIn(all.keySet(), sink.database(), table), 0L));
        return new SinkDefinition(
                address.isEmpty() ? sink.target() : SinkConnection.shown(address),
                sink.database(),
                all,
                sink.topicPrefix(),
                !skipsScan,
                time(resolved, sink.resolvedInterval()),
                time(maxLag, sink.maxLag()),
                onGap == null ? sink.resyncsAfterGap() : onGap.equals("resync"),
                sink.avoidsTransactions());
    }

    /// Empty if the connection stays as it is.
    Bytes connection() {
        if (!address.isEmpty())
            return SinkConnection.CODEC.encode(
                    new SinkConnection(
                            address,
                            mechanism.toUpperCase(Locale.ROOT),
                            user,
                            read(secret),
                            read(authorities),
                            read(certificate),
                            read(key)));
        if ((mechanism + user).isEmpty()
                && secret == null
                && authorities == null
                && certificate == null
                && key == null) return Bytes.EMPTY;
        throw new IllegalArgumentException(
                "the address and all credentials change together; add --to");
    }

    private static String read(@Nullable Path file) {
        if (file == null) return "";
        try {
            String text =
                    Files.readString(file)
                            .replaceFirst("^\uFEFF", "")
                            .replaceFirst("[\r\n]+\\z", "");
            if (text.isEmpty()) throw new IllegalArgumentException(file + " is empty");
            return text;
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read " + file + ": " + IoErrorText.of(e), e);
        }
    }

    private static Duration time(@Nullable String text, Duration otherwise) {
        if (text == null) return otherwise;
        return switch (Durations.parse(text)) {
            case ParseResult.Value<Duration>(Duration time) -> time;
            case ParseResult.Invalid<Duration>(String why) ->
                    throw new IllegalArgumentException(why);
        };
    }

    /// Unlike a feed, a sink never delivers the stored form of SQL rows.
    void resolveTables(TableResolver resolver, String database) {
        tables =
                tables.stream()
                        .map(table -> resolver.sourceOfChanges(database, table))
                        .map(resolver::sqlPath)
                        .toList();
    }
}
