package io.capstan.transfer.change;

import io.capstan.client.net.Feed;
import io.capstan.core.Bytes;
import io.capstan.core.feed.FeedBatch;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.Row;
import io.capstan.json.JsonOutput;
import io.capstan.transfer.row.RowJson;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The changes of a key-value table. Keys and values are written as an export writes them.
public record KeyValueLines(Feed feed) implements ChangeLines {
    @Override
    public Batch next(Duration timeout) {
        FeedBatch batch = feed.next(timeout);
        return new Batch(
                batch.changes().stream().map(KeyValueLines::line).toList(), batch.resolved());
    }

    public static String line(FeedChange change) {
        return JsonOutput.ROWS.text(out -> {
            out.writeStartObject();
            List<Bytes> siblings = siblings(change);
            boolean isDeletion = change.isDeletion() && siblings.isEmpty();
            out.writeStringProperty(
                    "op", change.isFromScan() ? "scan" : isDeletion ? "delete" : "put");
            if (siblings.size() > 1) RowJson.writeFields(out, change.key(), siblings);
            else if (change.row().isPresent())
                RowJson.writeFields(out, change.key(), change.row().get().value());
            else RowJson.writeFields(out, change.key());
            change.row()
                    .flatMap(Row::expiresAt)
                    .ifPresent(time -> out.writeStringProperty("expires", time.toString()));
            change.previous()
                    .ifPresent(row -> {
                        RowJson.writeFields(
                                out.writeObjectPropertyStart("previous"), row.key(), row.value());
                        out.writeEndObject();
                    });
            out.writeStringProperty("time", Long.toString(change.time().value()));
            out.writeNumberProperty("ts_ms", change.time().millis());
            out.writeEndObject();
        });
    }

    /// The concurrent values of a row in a leaderless table.
    private static List<Bytes> siblings(FeedChange change) {
        List<Bytes> values =
                change.merged().stream()
                        .flatMap(row -> row.versions().stream())
                        .flatMap(version -> version.value().stream())
                        .toList();
        return values.size() > 1 ? values : List.of();
    }

    @Override
    public String cursor() {
        return feed.cursor().toString();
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
