package io.capstan.sqlstore.change;

import io.capstan.client.net.CapstanClient;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.time.HybridTime;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.sql.access.Rights;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.SqlType.Field;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/// The [KeyedFeed] of a SQL table.
public record KeyedSqlFeed(String database, SqlFeed feed) implements KeyedFeed {

    /// With an `oid` of 0 the name finds the table. Without a cursor the options say where to
    /// start. `keepsRowTexts`: it also restarts when rows get other JSON without being written.
    public static KeyedFeed open(
            CapstanClient client,
            String database,
            String table,
            int oid,
            Optional<String> cursor,
            FeedOptions options,
            boolean keepsRowTexts) {
        SqlFeed feed =
                oid == 0
                        ? SqlFeed.start(
                                client, database, table, options, client.runtime()::wallMillis)
                        : SqlFeed.ofOid(
                                client,
                                database,
                                oid,
                                cursor.map(SqlFeedCursor::parseAll).orElse(List.of()),
                                options);
        return new KeyedSqlFeed(database, feed.keyed(SqlTableName.parse(table), keepsRowTexts));
    }

    /// `TRUNCATE` and rewrites drop the keyspace of an available table at once, which ends a feed
    /// that has not reached them. This finds the first one after `since` in the catalog alone.
    public static Optional<Restart> missedRestart(
            CapstanClient client,
            String database,
            String table,
            int oid,
            HybridTime since,
            FeedOptions options) {
        try (CatalogFeed catalog =
                SqlFeed.openCatalog(client, database, Optional.of(since), options)) {
            if (!(catalog.catalog().entry(oid).orElse(null) instanceof TableDefinition before)
                    || !before.hasCells()) return Optional.empty();
            HybridTime present = catalog.present(client);
            while (true) {
                Optional<HybridTime> commit = catalog.applyNextUpTo(present, SqlFeed.OPEN_TIMEOUT);
                if (commit.isEmpty() || catalog.isBeingRestored()) return Optional.empty();
                SqlCatalog now = catalog.catalog();
                Optional<TableDefinition> successor =
                        SqlTableName.parse(table)
                                .findIn(now)
                                .or(() -> now.object(TableDefinition.class, oid));
                if (successor.isEmpty() || successor.get().storage().id() != before.storage().id())
                    return successor.map(found -> new Restart(found.oid(), commit.get()));
            }
        }
    }

    @Override
    public Batch take(LongPredicate memory) {
        return feed.nextChanges(Duration.ZERO, _ -> false, memory);
    }

    @Override
    public Optional<Restart> restart() {
        return feed.restart();
    }

    @Override
    public Optional<String> endReason() {
        return feed.endReason();
    }

    @Override
    public int oid() {
        return feed.table().oid();
    }

    @Override
    public String cursor() {
        return feed.cursor();
    }

    @Override
    public HybridTime oldestTime() {
        return SqlFeed.oldestTime(SqlFeedCursor.parseAll(cursor())).orElseThrow();
    }

    @Override
    public String source() {
        return new RowEnvelope(database, feed.lastCatalogWithTable(), feed.table(), feed.table())
                .source;
    }

    @Override
    public List<Field> columns() {
        return feed.table().columns().stream().map(KeyTexts::fieldOf).toList();
    }

    @Override
    public void requireReadable(Rights rights, String user, HybridTime since) {
        rights.requireSqlTable(user, database, feed.lastCatalogWithTable(), oid(), since);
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
