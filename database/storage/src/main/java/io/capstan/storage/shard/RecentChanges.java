package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.feed.FeedSpans;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The latest versions of a shard in memory, by time and then by key. That is not the order of the
/// log: a transaction over several shards writes its rows later, with the time of its commit.
///
/// Invariant: it has every stored version that is later than `since`. Beyond its limit it drops the
/// oldest and raises `since`, so a slow reader never holds it back.
final class RecentChanges {
    /// What the objects of a version take.
    private static final int OVERHEAD_BYTES = 160;

    private record Place(long time, Bytes routingKey) implements Comparable<Place> {
        @Override
        public int compareTo(Place other) {
            int byTime = Long.compare(time, other.time);
            return byTime != 0 ? byTime : routingKey.compareTo(other.routingKey);
        }

        static Place firstAfter(long time) {
            return new Place(time + 1, Bytes.EMPTY);
        }
    }

    private final TreeMap<Place, Bytes> versions = new TreeMap<>();
    private HybridTime since;
    private long bytes;
    private long maxBytes;

    RecentChanges(HybridTime since) {
        this.since = since;
    }

    void limitTo(long limit) {
        maxBytes = limit;
        dropOldest();
    }

    /// As in the store, the second write of a command to one key replaces the first.
    void add(Bytes routingKey, HybridTime time, Bytes version) {
        Place place = new Place(time.value(), routingKey.compact());
        Bytes replaced = versions.put(place, version);
        bytes += size(place, version) - (replaced == null ? 0 : size(place, replaced));
        dropOldest();
    }

    private void dropOldest() {
        while (bytes > maxBytes) {
            Map.Entry<Place, Bytes> oldest = Objects.requireNonNull(versions.pollFirstEntry());
            bytes -= size(oldest.getKey(), oldest.getValue());
            since = HybridTime.max(since, new HybridTime(oldest.getKey().time()));
        }
    }

    private static long size(Place place, Bytes version) {
        return (long) OVERHEAD_BYTES + place.routingKey().length() + version.length();
    }

    /// There are versions of this time that were not added.
    void lacks(HybridTime time) {
        since = HybridTime.max(since, time);
    }

    boolean hasAllAfter(HybridTime time) {
        return !since.isAfter(time);
    }

    /// Adds the changes after `spans` and up to `resolved` to the page, as far as it has room.
    /// Returns the spans after them.
    List<FeedSpan> read(List<FeedSpan> spans, HybridTime resolved, ChangePage page) {
        Map.Entry<Place, Bytes> entry =
                versions.ceilingEntry(Place.firstAfter(FeedSpans.earliest(spans).value()));
        while (entry != null && entry.getKey().time() <= resolved.value()) {
            Place place = entry.getKey();
            if (page.isFull()) return upTo(place, spans);
            page.countExamined();
            Place wanted = nextWanted(place, spans);
            if (!wanted.equals(place)) {
                entry = versions.ceilingEntry(wanted);
                continue;
            }
            if (page.wants(place.routingKey()))
                page.addVersion(place.routingKey(), new HybridTime(place.time()), entry.getValue());
            entry = versions.higherEntry(place);
        }
        return FeedSpans.joined(raised(spans, resolved));
    }

    /// The first place from this one on that the reader may lack. It skips what the reader has of a
    /// transaction that is larger than a page.
    private static Place nextWanted(Place place, List<FeedSpan> spans) {
        for (FeedSpan span : spans) {
            if (span.time().value() >= place.time()) continue;
            if (span.range().contains(place.routingKey())) return place;
            if (span.range().from().compareTo(place.routingKey()) > 0)
                return new Place(place.time(), span.range().from());
        }
        return Place.firstAfter(place.time());
    }

    /// The spans of a reader that has everything before this place: the earlier keys up to its
    /// time, and the others up to just before it.
    private List<FeedSpan> upTo(Place place, List<FeedSpan> spans) {
        HybridTime time = new HybridTime(place.time());
        Place last = versions.lowerKey(place);
        Bytes key = last != null && last.time() == place.time() ? place.routingKey() : Bytes.EMPTY;
        List<FeedSpan> reached = raised(FeedSpans.before(spans, key), time);
        reached.addAll(raised(FeedSpans.from(spans, key), time.previous()));
        return FeedSpans.joined(reached);
    }

    private static List<FeedSpan> raised(List<FeedSpan> spans, HybridTime time) {
        List<FeedSpan> raised = new ArrayList<>();
        for (FeedSpan span : spans) raised.add(span.withTime(HybridTime.max(span.time(), time)));
        return raised;
    }
}
