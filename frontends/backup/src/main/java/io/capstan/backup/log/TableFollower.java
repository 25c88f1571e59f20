package io.capstan.backup.log;

import io.capstan.backup.cluster.TableDescriptions;
import io.capstan.backup.format.LoggedTable;
import io.capstan.backup.format.Segment;
import io.capstan.backup.row.SavedRow;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.feed.FeedBatch;
import io.capstan.core.feed.FeedCursor;
import io.capstan.core.feed.FeedFollower;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.feed.FeedSpans;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.layout.StoredCatalog;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Follows the feed of one table for the log, by the table's id, so also over a rename.
final class TableFollower {
    private final TableEntry table;
    private final Predicate<Row> isSaved;
    private LoggedTable.History history;
    private FeedFollower feed;

    /// When a conversion or a migration has last copied a merged row into the table.
    private HybridTime lastLoad = HybridTime.ZERO;

    TableFollower(TableEntry table, LoggedTable.History history) {
        this.table = table;
        this.history = history;
        isSaved = TableDescriptions.savedRows(table.name(), table.policy());
        FeedOptions options =
                history.reached().equals(HybridTime.ZERO)
                        ? FeedOptions.DEFAULT.withStartTime(history.since()).withFirstScan()
                        : FeedOptions.DEFAULT.withStartTime(history.reached());
        feed =
                new FeedFollower(
                        ClusterId.UNKNOWN,
                        table,
                        history.merged()
                                .map(its -> options.withCursor(its.cursor()))
                                .orElse(options));
        if (!table.policy().has(Trait.ONE_ORDER)) advanceMerged(history.start());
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
        if (history.merged().isPresent()) takeMerged(out);
        else takeInOrder(out);
    }

    /// A state counts from its newest write on, so no moment has a later write. One that comes
    /// late, as after a partition, changes no moment that the log has reached.
    private void takeMerged(Consumer<Segment.Change> out) {
        HybridTime earliest = HybridTime.max(history.since(), history.reached().next());
        HybridTime wholeFrom = history.start();
        List<FeedChange> changes =
                feed.take().map(FeedBatch::changes).orElse(List.of()).stream()
                        .filter(change ->
                                !CellLayout.sqlKey(change.key()).startsWith(StoredCatalog.PREFIX))
                        .toList();
        lastLoad =
                changes.stream()
                        .filter(TableFollower::isLoaded)
                        .map(FeedChange::time)
                        .reduce(lastLoad, HybridTime::max);
        for (FeedChange change : changes) {
            boolean mayHideOldRow =
                    change.isFromScan()
                            || (lastLoad.isAfter(history.reached()) && !isLoaded(change));
            if (mayHideOldRow) wholeFrom = HybridTime.max(wholeFrom, change.time());
            out.accept(
                    new Segment.Change(
                            table.id(),
                            change.key(),
                            HybridTime.max(earliest, change.time()),
                            change.row().map(TableFollower::value)));
        }
        advanceMerged(wholeFrom);
    }

    private static boolean isLoaded(FeedChange change) {
        return RowCells.areOnlyLoaded(Cells.decode(change.row().orElseThrow().value()));
    }

    private void advanceMerged(HybridTime wholeFrom) {
        FeedCursor cursor = feed.cursor();
        history =
                new LoggedTable.History(
                        history.since(),
                        true,
                        FeedSpans.needScan(cursor.spans())
                                ? HybridTime.ZERO
                                : FeedSpans.earliest(cursor.spans()),
                        Optional.of(new LoggedTable.Merged(cursor, wholeFrom)));
    }

    private void takeInOrder(Consumer<Segment.Change> out) {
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
