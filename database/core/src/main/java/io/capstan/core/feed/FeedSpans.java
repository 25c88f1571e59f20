package io.capstan.core.feed;

import io.capstan.core.Bytes;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;

/// Operations on a list of spans that are ascending and have no gaps.
public final class FeedSpans {
    private FeedSpans() {}

    /// The parts of the spans before this routing key.
    public static List<FeedSpan> before(List<FeedSpan> spans, Bytes end) {
        List<FeedSpan> head = new ArrayList<>();
        for (FeedSpan span : spans) {
            KeyRange range = span.range();
            if (range.from().compareTo(end) >= 0) break;
            head.add(range.contains(end) ? span.withRange(new KeyRange(range.from(), end)) : span);
        }
        return head;
    }

    /// The parts of the spans from this routing key on.
    public static List<FeedSpan> from(List<FeedSpan> spans, Bytes start) {
        List<FeedSpan> tail = new ArrayList<>();
        for (FeedSpan span : spans) {
            KeyRange range = span.range();
            if (range.from().compareTo(start) >= 0) tail.add(span);
            else if (range.contains(start))
                tail.add(span.withRange(new KeyRange(start, range.until())));
        }
        return tail;
    }

    /// The parts of the spans that a shard with this end holds; an empty end means no bound.
    public static List<FeedSpan> upTo(List<FeedSpan> spans, Bytes shardEnd) {
        return shardEnd.isEmpty() ? spans : before(spans, shardEnd);
    }

    /// The spans in which `part`, which lies within them, has replaced what was there.
    public static List<FeedSpan> with(List<FeedSpan> spans, FeedSpan part) {
        List<FeedSpan> all = before(spans, part.range().from());
        all.add(part);
        if (!part.range().until().isEmpty()) all.addAll(from(spans, part.range().until()));
        return joined(all);
    }

    /// The same spans, with equal neighbours joined.
    public static List<FeedSpan> joined(List<FeedSpan> spans) {
        List<FeedSpan> joined = new ArrayList<>();
        for (FeedSpan span : spans) {
            if (joined.isEmpty() || !joined.getLast().withRange(span.range()).equals(span)) {
                joined.add(span);
            } else {
                Bytes from = joined.removeLast().range().from();
                joined.add(span.withRange(new KeyRange(from, span.range().until())));
            }
        }
        return joined;
    }

    public static HybridTime earliest(List<FeedSpan> spans) {
        HybridTime earliest = HybridTime.MAX;
        for (FeedSpan span : spans) earliest = HybridTime.min(earliest, span.time());
        return earliest;
    }

    public static HybridTime latest(List<FeedSpan> spans) {
        HybridTime latest = HybridTime.ZERO;
        for (FeedSpan span : spans) latest = HybridTime.max(latest, span.time());
        return latest;
    }

    public static boolean needScan(List<FeedSpan> spans) {
        for (FeedSpan span : spans) if (span.needsScan()) return true;
        return false;
    }

    /// Compares the ends of two ranges, of which an empty one is the last.
    public static boolean endsAfter(Bytes one, Bytes other) {
        return !other.isEmpty() && (one.isEmpty() || one.compareTo(other) > 0);
    }
}
