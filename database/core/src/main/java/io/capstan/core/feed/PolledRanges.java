package io.capstan.core.feed;

import io.capstan.core.Bytes;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Divides the spans of a feed among its polls, so that in time each shard gets one. An answer that
/// ends early divides a range, and one from a shard that reaches further joins two.
///
/// Invariant: the ranges cover the feed's routing keys exactly once.
final class PolledRanges {
    /// It leaves room for the spans that answers add.
    private static final int MAX_SPANS = FeedPoll.MAX_SPANS / 2;

    private final TreeMap<Bytes, PolledRange> byStart = new TreeMap<>();

    Collection<PolledRange> all() {
        return byStart.values();
    }

    List<FeedSpan> spans() {
        List<FeedSpan> spans = new ArrayList<>();
        for (PolledRange range : all()) spans.addAll(range.spans);
        return spans;
    }

    /// Adds ranges for these spans, and returns them.
    List<PolledRange> add(List<FeedSpan> spans, boolean isConfirmed) {
        List<PolledRange> added = new ArrayList<>();
        for (int first = 0; first < spans.size(); first += MAX_SPANS) {
            List<FeedSpan> some = spans.subList(first, Math.min(spans.size(), first + MAX_SPANS));
            PolledRange range = new PolledRange(List.copyOf(some), isConfirmed);
            byStart.put(range.from(), range);
            added.add(range);
        }
        return added;
    }

    /// Ends the range where the page ends. Returns the new ranges of the rest.
    List<PolledRange> divide(PolledRange range, FeedPage page) {
        Bytes end = page.spans().getLast().range().until();
        if (end.equals(range.until())) return List.of();
        List<FeedSpan> rest = FeedSpans.from(range.spans, end);
        range.spans = FeedSpans.before(range.spans, end);
        List<PolledRange> added = new ArrayList<>();
        for (Bytes start : page.laterShards()) {
            added.addAll(add(FeedSpans.before(rest, start), range.isConfirmed));
            rest = FeedSpans.from(rest, start);
        }
        added.addAll(add(rest, range.isConfirmed));
        return added;
    }

    /// Extends the range over the next one, if its shard has both. Returns that one.
    Optional<PolledRange> joinNext(PolledRange range) {
        if (!FeedSpans.endsAfter(range.shardEnd, range.until())) return Optional.empty();
        PolledRange next = byStart.get(range.until());
        if (next == null
                || next.page != null
                || FeedSpans.endsAfter(next.until(), range.shardEnd)
                || range.spans.size() + next.spans.size() > MAX_SPANS) return Optional.empty();
        byStart.remove(next.from());
        List<FeedSpan> both = new ArrayList<>(range.spans);
        both.addAll(next.spans);
        range.spans = FeedSpans.joined(both);
        range.isConfirmed &= next.isConfirmed;
        return Optional.of(next);
    }
}
