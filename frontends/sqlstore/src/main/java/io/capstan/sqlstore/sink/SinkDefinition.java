package io.capstan.sqlstore.sink;

import io.capstan.core.catalog.StandingJob;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sqlstore.change.SqlTableName;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What a sink delivers. Its address and credentials are the job's secret.
///
/// @param target the address without what may be secret
/// @param database empty for key-value tables
/// @param tables as the user has named them, each with a number that rises when it must be sent
///   again
/// @param scans whether a new table begins with its rows
/// @param resolvedInterval zero for no resolved times
/// @param resyncsAfterGap whether a table whose history is broken is sent again without a decision
/// @param avoidsTransactions whether it does without Kafka's; this never changes, because a runner
///   with transactions does not wait for its predecessor
public record SinkDefinition(
        String target,
        String database,
        SortedMap<String, Long> tables,
        String topicPrefix,
        boolean scans,
        Duration resolvedInterval,
        Duration maxLag,
        boolean resyncsAfterGap,
        boolean avoidsTransactions) {
    public static final String KIND = "sink";

    /// The address of the topics in the sink's own cluster.
    public static final String OWN_TOPICS = "topics:";

    /// Also the most for an owner who is no administrator.
    public static final Duration DEFAULT_MAX_LAG = Duration.ofHours(24);

    public static final Codec<SinkDefinition> CODEC =
            Codec.of(SinkDefinition::write, SinkDefinition::read);

    private static final int FORMAT = 1;
    private static final int FORMAT_WITHOUT_TRANSACTIONS = 2;

    /// Each has polls and buffers of its own. A sink with more is refused.
    private static final int MAX_TABLES = 64;

    /// Throws an `IllegalArgumentException` with a message for people.
    public SinkDefinition {
        tables = Collections.unmodifiableSortedMap(new TreeMap<>(tables));
        require(
                !tables.isEmpty() && tables.size() <= MAX_TABLES,
                "a sink has 1 to " + MAX_TABLES + " tables");
        require(
                topicPrefix.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,99}"),
                "'"
                        + topicPrefix
                        + "' cannot begin the name of a topic; use up to 100 letters, digits, dots, _ and -");
        require(
                resolvedInterval.isZero()
                        || (resolvedInterval.toSeconds() >= 1 && resolvedInterval.toDays() < 1),
                "--resolved must be 0s, or at least 1s and less than a day");
        require(
                maxLag.toMinutes() >= 1 && maxLag.compareTo(StandingJob.Hold.MAX_AGE) <= 0,
                "--max-lag must be within 1m to 7d");
        require(
                !avoidsTransactions || target.startsWith("kafka"),
                "--no-transactions is only for a sink to Kafka");
        if (isSearchEngine(target)) {
            require(
                    !database.isEmpty(),
                    "an index cannot follow a key-value table, whose rows have no columns and expire without a change; name SQL tables with --database");
            require(scans, "an index would lack rows of its table; leave out --no-scan");
        }
    }

    public SinkDefinition(
            String target,
            String database,
            SortedMap<String, Long> tables,
            String topicPrefix,
            boolean scans,
            Duration resolvedInterval,
            Duration maxLag,
            boolean resyncsAfterGap) {
        this(
                target,
                database,
                tables,
                topicPrefix,
                scans,
                resolvedInterval,
                maxLag,
                resyncsAfterGap,
                false);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) throw new IllegalArgumentException(otherwise);
    }

    public static boolean isSearchEngine(String address) {
        return address.startsWith("opensearch+") || address.startsWith("elasticsearch+");
    }

    /// Whether its topics are indexes of a search engine, each of which must equal its table.
    public boolean hasIndexes() {
        return isSearchEngine(target);
    }

    /// The command that sends the tables of these topics again.
    public String resyncCommand(String sinkName, Collection<String> topics) {
        return tables.keySet().stream()
                .filter(table -> topics.contains(topicOf(table)))
                .map(table -> " --table '" + table + "'")
                .collect(Collectors.joining("", "capstan sink resync " + sinkName, ""));
    }

    public boolean hasOwnTopics() {
        return target.equals(OWN_TOPICS);
    }

    /// As in Debezium: `PREFIX.SCHEMA.TABLE`, with `_` for what Kafka does not allow. The name of
    /// an index keeps all letters, in lower case.
    public String topicOf(String table) {
        String name = table;
        if (!database.isEmpty()) {
            SqlTableName parts = SqlTableName.parse(table);
            name = parts.schema() + "." + parts.table();
        }
        return hasIndexes()
                ? (topicPrefix + "." + name)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}0-9._-]", "_")
                : topicPrefix + "." + name.replaceAll("[^A-Za-z0-9._-]", "_");
    }

    public List<String> topics() {
        return tables.keySet().stream().map(this::topicOf).toList();
    }

    public SinkDefinition withTables(SortedMap<String, Long> next) {
        return new SinkDefinition(
                target,
                database,
                next,
                topicPrefix,
                scans,
                resolvedInterval,
                maxLag,
                resyncsAfterGap,
                avoidsTransactions);
    }

    /// A SQL table needs its catalog, and may get other storage or partitions while the sink is
    /// behind.
    List<String> heldTables() {
        String main = KeyspaceNames.ofDatabase(database);
        return database.isEmpty() ? List.copyOf(tables.keySet()) : List.of(main, main + ".*");
    }

    private void write(WireWriter out) {
        out.u8(avoidsTransactions ? FORMAT_WITHOUT_TRANSACTIONS : FORMAT);
        out.text(target).text(database).varint(tables.size());
        tables.forEach((name, generation) -> out.text(name).varint(generation));
        out.text(topicPrefix)
                .bool(scans)
                .varint(resolvedInterval.toMillis())
                .varint(maxLag.toMillis())
                .bool(resyncsAfterGap);
    }

    private static SinkDefinition read(WireReader in) {
        int format = in.u8();
        if (format != FORMAT && format != FORMAT_WITHOUT_TRANSACTIONS)
            throw new MalformedDataException("a sink has the unknown format " + format);
        return new SinkDefinition(
                in.text(),
                in.text(),
                readTables(in),
                in.text(),
                in.bool(),
                Duration.ofMillis(in.varint()),
                Duration.ofMillis(in.varint()),
                in.bool(),
                format == FORMAT_WITHOUT_TRANSACTIONS);
    }

    private static SortedMap<String, Long> readTables(WireReader in) {
        SortedMap<String, Long> tables = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) tables.put(in.text(), in.varint());
        return tables;
    }
}
