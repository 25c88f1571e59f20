package io.capstan.sqlstore.change;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Feed;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.feed.FeedBatch;
import io.capstan.core.feed.FeedCursor;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.feed.FeedSpans;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.sql.access.Rights;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.type.json.JsonText;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.function.LongPredicate;

/// The [KeyedFeed] of a key-value table, whose rows have the columns `key`, `value` and perhaps
/// `expires`.
public record KeyValueFeed(String table, Feed feed) implements KeyedFeed {

    public static KeyedFeed open(
            CapstanClient client, String table, Optional<String> cursor, FeedOptions options) {
        TableEntry entry = client.table(table).entry();
        if (KeyspaceNames.belongsToSql(table) || entry.gateway().isPresent())
            throw unsupported(table, "only its front end can read its rows");
        if (!entry.policy().has(Trait.ONE_ORDER))
            throw unsupported(
                    table,
                    "without a leader the changes of a key have no order; use replication=raft");
        return new KeyValueFeed(
                table,
                client.watch(
                        table,
                        cursor.map(FeedCursor::parse)
                                .map(options::withCursor)
                                .orElse(options)
                                .withPrevious()));
    }

    private static CapstanException unsupported(String table, String why) {
        return CapstanException.refused(
                ErrorCode.FEED_UNSUPPORTED, "table " + table + " cannot have a sink: " + why);
    }

    @Override
    public Batch take(LongPredicate memory) {
        FeedBatch batch = feed.next(Duration.ZERO);
        HybridTime scanTime = feed.cursor().startTime();
        String source = source();
        return new Batch(
                batch.changes().stream().map(change -> rowChange(change, source, scanTime)),
                batch.resolved());
    }

    private static RowChange rowChange(FeedChange change, String source, HybridTime scanTime) {
        String key = "{" + member("key", change.key()) + "}";
        // A deletion without a previous row may be of a row that has expired, and that the
        // receiver still has.
        boolean hadRow = change.previous().isPresent() || change.isDeletion();
        return new RowChange(
                RowChange.opOf(change, hadRow, !change.isDeletion()),
                key,
                key,
                json(change.previous()),
                json(change.row()),
                source,
                change.isFromScan() ? scanTime : change.time());
    }

    private static String json(Optional<Row> found) {
        return found.map(row ->
                        "{"
                                + member("key", row.key())
                                + ","
                                + member("value", row.value())
                                + row.expiresAt()
                                        .map(time -> ",\"expires\":\"" + time + "\"")
                                        .orElse("")
                                + "}")
                .orElse(RowChange.NO_ROW);
    }

    private static String member(String name, Bytes bytes) {
        String text = bytes.utf8();
        return Bytes.utf8(text).equals(bytes)
                ? "\"" + name + "\":" + JsonText.quote(text)
                : "\""
                        + name
                        + "_base64\":\""
                        + Base64.getEncoder().encodeToString(bytes.toArray())
                        + "\"";
    }

    @Override
    public Optional<Restart> restart() {
        return Optional.empty();
    }

    @Override
    public Optional<String> endReason() {
        return Optional.empty();
    }

    @Override
    public int oid() {
        return 0;
    }

    @Override
    public String cursor() {
        return feed.cursor().toString();
    }

    @Override
    public HybridTime oldestTime() {
        return FeedSpans.earliest(feed.cursor().spans());
    }

    @Override
    public String source() {
        return "\"table\":" + JsonText.quote(table);
    }

    @Override
    public void requireReadable(Rights rights, String user, HybridTime since) {
        rights.requireTable(user, table, since);
    }

    @Override
    public boolean hasGoneBack() {
        return feed.hasGoneBack();
    }

    @Override
    public Optional<String> obstacle() {
        return feed.obstacle();
    }

    @Override
    public void close() {
        feed.close();
    }
}
