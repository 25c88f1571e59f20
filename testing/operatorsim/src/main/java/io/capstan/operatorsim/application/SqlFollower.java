package io.capstan.operatorsim.application;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.Bytes;
import io.capstan.core.feed.FeedOptions;
import io.capstan.gatewaysim.dynamo.Reply;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.sqlstore.change.SqlFeed;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.LongSupplier;

/// Follows the feed of a SQL table, and continues from its cursor.
final class SqlFollower implements ChangeReader {
    private final Cluster cluster;
    private final String database;
    private final String table;
    private String cursor = "";

    SqlFollower(Cluster cluster, String database, String table) {
        this.cluster = cluster;
        this.database = database;
        this.table = table;
    }

    @Override
    public Optional<String> advance(SortedMap<Integer, Long> mirror) {
        return cluster.call(process -> {
            try (SqlFeed feed = open(process.client())) {
                long end = cluster.threads.nowMillis() + KeyValueFollower.WAIT.toMillis();
                while (cluster.threads.nowMillis() < end) {
                    for (String line : feed.next(KeyValueFollower.WAIT).lines())
                        apply(JsonText.parse(Bytes.utf8(line)), mirror);
                    cursor = feed.cursor();
                }
                return Optional.empty();
            } catch (CapstanException error) {
                return KeyValueFollower.endOf(error);
            }
        });
    }

    private SqlFeed open(CapstanClient client) {
        LongSupplier clock = cluster.threads::nowMillis;
        return cursor.isEmpty()
                ? SqlFeed.start(client, database, table, FeedOptions.DEFAULT.withFirstScan(), clock)
                : SqlFeed.resume(client, database, table, cursor, FeedOptions.DEFAULT, clock);
    }

    private static void apply(Json change, SortedMap<Integer, Long> mirror) {
        if (Reply.text(change, "op").equals("d")) mirror.remove(number(change, "before", "k"));
        else mirror.put(number(change, "after", "k"), (long) number(change, "after", "v"));
    }

    private static int number(Json change, String... path) {
        return Integer.parseInt(Reply.print(Reply.at(change, path)));
    }
}
