package io.capstan.backup.log;

import io.capstan.backup.cluster.TableDescriptions;
import io.capstan.backup.format.LoggedTable;
import io.capstan.backup.format.Segment;
import io.capstan.backup.row.SavedRow;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.feed.FeedFollower;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Follows the feed of one table for the log, by the table's id, so also over a rename.
final class TableFollower {
    private final TableEntry table;
    private final Predicate<Row> isSaved;
    private LoggedTable.History history;
    private FeedFollower feed;

    TableFollower(TableEntry table, LoggedTable.History history) {
        this.table = table;
        this.history = history;
        isSaved = TableDescriptions.savedRows(table.name(), table.policy());
        FeedOptions options =
                history.reached().equals(HybridTime.ZERO)
                        ? FeedOptions.DEFAULT.withStartTime(history.since()).withFirstScan()
                        : FeedOptions.DEFAULT.withStartTime(history.reached());
        feed = new FeedFollower(ClusterId.UNKNOWN, table, options);
    }

    /// Begins with all rows as of this time.
    static TableFollower scanning(TableEntry table, HybridTime since) {
        return new TableFollower(table, new LoggedTable.History(since, true, HybridTime.ZERO));
    }

    TableId id() {
        return table.id();
    }

    FeedFollower feed() {
        return feed;
    }

    LoggedTable.History history() {
        return history;
    }

    /// The log needs the versions from this time on.
    HybridTime position() {
        return HybridTime.max(history.since(), history.reached());
    }

    /// Passes on the changes that have arrived.
    void take(Consumer<Segment.Change> out) {
        feed.take()
                .ifPresent(batch -> {
                    for (FeedChange change : batch.changes())
                        if (change.row().map(isSaved::test).orElse(true))
                            out.accept(
                                    new Segment.Change(
                                            table.id(),
                                            change.key(),
                                            change.isFromScan() ? history.since() : change.time(),
                                            change.row().map(TableFollower::value)));
                    batch.resolved()
                            .ifPresent(time ->
                                    history =
                                            new LoggedTable.History(
                                                    history.since(), history.isScanned(), time));
                });
    }

    private static SavedRow.Value value(Row row) {
        return new SavedRow.Value(row.value(), row.expires() ? row.expiry() : HybridTime.ZERO);
    }

    /// A copy, a recovery or the end of the hold has taken versions that the feed needs.
    boolean hasLostHistory() {
        return feed.failure().filter(why -> why.code() == ErrorCode.FEED_BEHIND).isPresent();
    }

    /// Why it makes no progress.
    Optional<String> obstacle() {
        return feed.failure().map(Refusal::message).or(feed::obstacle);
    }

    /// A node whose catalog is behind refuses a table that exists.
    void retryIfFailed() {
        if (feed.failure().isPresent())
            feed =
                    new FeedFollower(
                            ClusterId.UNKNOWN,
                            table,
                            FeedOptions.DEFAULT.withCursor(feed.cursor()));
    }
}
