package io.capstan.operatorsim.application;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.Bytes;
import io.capstan.core.feed.FeedOptions;
import io.capstan.gatewaysim.dynamo.Reply;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.sql.api.SqlChanges;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlstore.change.SqlFeed;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.LongSupplier;

/// Follows the feed of a SQL table, and continues from its cursor: through Java or through SQL.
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
        if (cluster.random.nextBoolean())
            return cluster.call(process -> throughSql(process, mirror));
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

    private Optional<String> throughSql(SqlProcess process, SortedMap<Integer, Long> mirror) {
        var sql = new SqlConnection(process, database, 0, false, _ -> {});
        try {
            List<List<String>> rows =
                    sql.execute(
                                    "SELECT coalesce(change::text, cursor) FROM capstan_changes('"
                                            + table
                                            + "', $1)",
                                    cursor.isEmpty() ? SqlChanges.SCAN : cursor)
                            .rows();
            for (List<String> row : rows.subList(0, rows.size() - 1))
                apply(JsonText.parse(Bytes.utf8(row.getFirst())), mirror);
            cursor = rows.getLast().getFirst();
            return Optional.empty();
        } catch (SqlException error) {
            if (error.state() != SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE) throw error;
            return Optional.of(error.getMessage());
        } finally {
            sql.close();
        }
    }

    private SqlFeed open(CapstanClient client) {
        LongSupplier clock = cluster.threads::nowMillis;
        return cursor.isEmpty()
                ? SqlFeed.start(client, database, table, FeedOptions.DEFAULT.withFirstScan(), clock)
                : SqlFeed.resume(client, database, table, cursor, FeedOptions.DEFAULT, clock);
    }

    private static void apply(Json change, SortedMap<Integer, Long> mirror) {
        if (Reply.text(change, "op").equals("d")) mirror.remove(number(change, "before", "k"));
        else mirror.put(number(change, "after", "k"), valueOf(change));
    }

    /// One that nobody has written, if the row's large value is not whole.
    private static long valueOf(Json change) {
        long value = number(change, "after", "v");
        boolean hasBody =
                Reply.at(change, "after") instanceof Json.Obj row
                        && row.members().containsKey("body");
        return !hasBody
                        || Reply.text(change, "after", "body")
                                .equals((value + " ").repeat(SqlTable.BODY_REPEATS))
                ? value
                : -1;
    }

    private static int number(Json change, String... path) {
        return Integer.parseInt(Reply.print(Reply.at(change, path)));
    }
}
