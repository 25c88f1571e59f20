package io.capstan.cli.feed;

import io.capstan.sqlstore.change.SqlFeed;
import io.capstan.transfer.change.ChangeLines;
import java.time.Duration;
import java.util.Optional;

/// A SQL table's feed, for the writer that all feeds share.
record SqlLines(SqlFeed feed) implements ChangeLines {
    @Override
    public Batch next(Duration timeout) {
        SqlFeed.Batch batch = feed.next(timeout);
        return new Batch(batch.lines(), batch.resolved());
    }

    @Override
    public String cursor() {
        return feed.cursor();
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
