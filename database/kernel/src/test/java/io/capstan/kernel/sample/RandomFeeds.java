package io.capstan.kernel.sample;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.VersionedRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Creates the polls and pages of feeds, whose spans must follow each other and whose rows must
/// have the key of their change.
record RandomFeeds(RandomValues values) {
    FeedPoll poll(Randomness r) {
        return new FeedPoll(
                values.draw(KeyRange.class),
                spans(r),
                r.nextBoolean(),
                r.below(1 << 20),
                r.below(10_000));
    }

    FeedPage page(Randomness r) {
        List<FeedChange> changes = new ArrayList<>();
        for (int i = r.below(4); i > 0; i--) changes.add(change(r));
        List<Bytes> later = r.nextBoolean() ? List.of() : List.of(values.draw(Bytes.class));
        return new FeedPage(changes, spans(r), values.draw(Bytes.class), later, r.nextBoolean());
    }

    private List<FeedSpan> spans(Randomness r) {
        KeyRange first = values.draw(KeyRange.class);
        FeedSpan span = values.draw(FeedSpan.class).withRange(first);
        if (first.until().isEmpty() || r.nextBoolean()) return List.of(span);
        KeyRange rest = new KeyRange(first.until(), Bytes.EMPTY);
        return List.of(span, values.draw(FeedSpan.class).withRange(rest));
    }

    private FeedChange change(Randomness r) {
        Bytes key = values.draw(Bytes.class);
        return new FeedChange(
                key,
                values.draw(HybridTime.class),
                row(key, r),
                row(key, r),
                r.nextBoolean(),
                r.chance(0.3) ? Optional.of(values.draw(VersionedRow.class)) : Optional.empty());
    }

    private Optional<Row> row(Bytes key, Randomness r) {
        Row row = values.draw(Row.class);
        return r.nextBoolean()
                ? Optional.of(new Row(key, row.value(), row.version(), row.context(), row.expiry()))
                : Optional.empty();
    }
}
