package io.capstan.sqlstore.sink;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.type.SqlType.Field;
import io.capstan.sqlstore.change.KeyValueFeed;
import io.capstan.sqlstore.change.KeyedFeed;
import io.capstan.sqlstore.change.KeyedSqlFeed;
import io.capstan.sqlstore.change.RowChange;
import io.capstan.sqlstore.sink.SinkProgress.Position;
import io.capstan.sqlstore.sink.SinkProgress.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Follows one table of a sink from feed to feed.
///
/// Invariant: the [#position] is exactly after the messages that it has given out.
final class SinkTable implements AutoCloseable {
    /// The job holds the versions, so the feed need not.
    private static final FeedOptions OPTIONS =
            FeedOptions.DEFAULT
                    .withResolvedInterval(Duration.ofSeconds(1))
                    .withMaxLag(Duration.ZERO);

    private static final List<ErrorCode> GAPS =
            List.of(
                    ErrorCode.FEED_BEHIND,
                    ErrorCode.FEED_ENDED,
                    ErrorCode.FEED_UNSUPPORTED,
                    ErrorCode.UNKNOWN_TABLE);

    private final CapstanClient client;
    private final SinkDefinition sink;
    final String topic;
    private Position position;
    private @Nullable KeyedFeed feed;
    private HybridTime resolved = HybridTime.ZERO;
    private HybridTime announced = HybridTime.ZERO;

    SinkTable(CapstanClient client, SinkDefinition sink, Position position) {
        this.client = client;
        this.sink = sink;
        this.position = position;
        topic = sink.topicOf(position.table());
    }

    /// For a table that is new in its sink.
    void begin(Optional<HybridTime> start) {
        FeedOptions options = start.map(OPTIONS::withStartTime).orElse(OPTIONS);
        feed = open(0, Optional.empty(), sink.scans() ? options.withFirstScan() : options);
    }

    /// Opens the feed that the position calls for, unless one is open. The position must have been
    /// saved: after a truncation no earlier change may be repeated.
    void resume(Consumer<SinkMessage> out) {
        if (feed != null || (position.stage() == Stage.STOPPED && !sink.resyncsAfterGap())) return;
        try {
            feed =
                    switch (position.stage()) {
                        case FOLLOWING ->
                                open(position.oid(), Optional.of(position.text()), OPTIONS);
                        case RESTARTING ->
                                open(
                                        position.oid(),
                                        Optional.empty(),
                                        OPTIONS.withFirstScan().withStartTime(position.time()));
                        case RESYNCING ->
                                open(position.oid(), Optional.empty(), OPTIONS.withFirstScan());
                        case STOPPED -> open(0, Optional.empty(), OPTIONS.withFirstScan());
                    };
            if (beginsTooEarly(feed)) close();
            else if (position.stage() != Stage.FOLLOWING)
                out.accept(
                        message(
                                RowChange.truncation(feed.source(), feed.oldestTime()),
                                feed.columns(),
                                client.runtime().wallMillis()));
        } catch (CapstanException failure) {
            stopAtGap(failure);
        }
    }

    /// A resolved time can be ahead of the clock that gives a resync its start. The next checkpoint
    /// tries again then.
    private boolean beginsTooEarly(KeyedFeed opened) {
        return (position.stage() == Stage.RESYNCING || position.stage() == Stage.STOPPED)
                && !opened.oldestTime().isAfter(position.time());
    }

    private KeyedFeed open(int oid, Optional<String> cursor, FeedOptions ofAll) {
        FeedOptions options = ofAll.sharedAmong(sink.tables().size());
        return sink.database().isEmpty()
                ? KeyValueFeed.open(client, position.table(), cursor, options)
                : KeyedSqlFeed.open(
                        client,
                        sink.database(),
                        position.table(),
                        oid,
                        cursor,
                        options,
                        sink.hasIndexes());
    }

    private SinkMessage message(RowChange change, List<Field> columns, long nowMillis) {
        SinkMessage message = SinkMessage.of(topic, change, nowMillis);
        return sink.hasIndexes()
                ? message.with(new SinkMessage.Document(change, columns))
                : message;
    }

    /// Gives out what has arrived. Returns false if the position must be saved before it takes
    /// more: its feed has just ended, or gone back.
    boolean take(
            Consumer<SinkMessage> out,
            BiConsumer<KeyedFeed, HybridTime> requireReadable,
            LongPredicate memory) {
        KeyedFeed open = feed;
        if (open == null) return true;
        try {
            HybridTime since = open.oldestTime();
            KeyedFeed.Batch batch = open.take(memory);
            requireReadable.accept(open, since);
            long nowMillis = client.runtime().wallMillis();
            List<Field> columns = open.columns();
            batch.changes()
                    .flatMap(change -> change.byKeyText().stream())
                    .forEach(part -> out.accept(message(part, columns, nowMillis)));
            resolved = batch.resolved().orElse(resolved);
            open.restart().ifPresent(this::restart);
        } catch (CapstanException failure) {
            stopAtGap(failure);
        }
        return feed != null && !open.hasGoneBack();
    }

    private void restart(KeyedFeed.Restart at) {
        end(
                new Position(
                        position.table(),
                        position.generation(),
                        Stage.RESTARTING,
                        at.oid(),
                        at.time(),
                        ""));
    }

    private Optional<KeyedFeed.Restart> missedRestart() {
        Position last = position();
        if (last.oid() == 0
                || last.stage() == Stage.STOPPED
                || feed().flatMap(KeyedFeed::endReason).isPresent()) return Optional.empty();
        try {
            return KeyedSqlFeed.missedRestart(
                    client, sink.database(), last.table(), last.oid(), last.time(), OPTIONS);
        } catch (CapstanException failure) {
            if (failure.code().filter(GAPS::contains).isEmpty()) throw failure;
            return Optional.empty();
        }
    }

    private void stopAtGap(CapstanException failure) {
        ErrorCode code = failure.code().filter(GAPS::contains).orElseThrow(() -> failure);
        Optional<KeyedFeed.Restart> missed =
                code == ErrorCode.FEED_ENDED ? missedRestart() : Optional.empty();
        if (missed.isPresent()) {
            restart(missed.get());
            return;
        }
        end(
                position()
                        .at(
                                Stage.STOPPED,
                                reason(code)
                                        .map(why -> code + ": " + why)
                                        .orElse(String.valueOf(failure.getMessage()))));
    }

    /// For the errors whose own messages have advice for other readers.
    private Optional<String> reason(ErrorCode code) {
        if (code == ErrorCode.FEED_BEHIND)
            return Optional.of(
                    "its changes are no longer kept, after too long a lag, an online copy or a recovery");
        if (code != ErrorCode.FEED_ENDED) return Optional.empty();
        return Optional.of(
                feed().flatMap(KeyedFeed::endReason)
                        .orElse("it or its database was dropped, renamed, restored or copied"));
    }

    private void end(Position next) {
        position = next;
        close();
    }

    Position position() {
        return feed == null
                ? position
                : new Position(
                        position.table(),
                        position.generation(),
                        Stage.FOLLOWING,
                        feed.oid(),
                        feed.oldestTime(),
                        feed.cursor());
    }

    Optional<KeyedFeed> feed() {
        return Optional.ofNullable(feed);
    }

    boolean isBehind(long millis) {
        return feed != null && client.runtime().wallMillis() - feed.oldestTime().millis() > millis;
    }

    /// Empty unless the resolved time has risen since the last call.
    Optional<SinkMessage> announceResolved() {
        if (!resolved.isAfter(announced)) return Optional.empty();
        announced = resolved;
        return Optional.of(SinkMessage.resolved(topic, resolved));
    }

    Optional<JobNote> problem(String sinkName) {
        if (feed != null) return feed.obstacle().map(JobNote::of);
        if (position.stage() != Stage.STOPPED) return Optional.empty();
        return Optional.of(
                JobNote.blocked(
                        "table "
                                + position.table()
                                + " has stopped ("
                                + position.text()
                                + "); send it anew with: capstan sink resync "
                                + sinkName
                                + ", or remove it with: capstan sink alter "
                                + sinkName
                                + " --remove-table '"
                                + position.table()
                                + "'"));
    }

    @Override
    public void close() {
        if (feed != null) feed.close();
        feed = null;
    }
}
