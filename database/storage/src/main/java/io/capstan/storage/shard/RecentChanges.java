package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.feed.FeedSpans;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.time.HybridTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The latest versions of a shard in memory, by time and then by key. That is not the order of the
/// log: a transaction over several shards writes its rows later, with the time of its commit.
///
/// Invariant: it has every stored version that is later than `since`. Beyond its limit it drops the
/// oldest and raises `since`, so a slow reader never holds it back.
final class RecentChanges {
    /// What an array and the reference to it take.
    private static final int OVERHEAD_BYTES = 32;

    private static final int KEY_OFFSET = Long.BYTES + Integer.BYTES;
    private static final byte[] DROPPED = new byte[0];

    private record Place(long time, Bytes routingKey) implements Comparable<Place> {
        @Override
        public int compareTo(Place other) {
            int byTime = Long.compare(time, other.time);
            return byTime != 0 ? byTime : routingKey.compareTo(other.routingKey);
        }

        static Place of(byte[] entry) {
            Bytes all = Bytes.wrap(entry);
            return new Place(
                    all.longAt(0), all.slice(KEY_OFFSET, KEY_OFFSET + all.intAt(Long.BYTES)));
        }

        static Place firstAfter(long time) {
            return new Place(time + 1, Bytes.EMPTY);
        }
    }

    /// Each has a time, a key's length, the key and the version. They live for seconds, so the
    /// garbage collector copies them several times, and a tree would give it six objects for each.
    private final List<byte[]> entries = new ArrayList<>();

    /// The entries before `first` are dropped, and those from `unsorted` on may be out of order.
    private int first;

    private int unsorted;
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

    void add(Bytes routingKey, HybridTime time, Bytes version) {
        byte[] entry = new byte[KEY_OFFSET + routingKey.length() + version.length()];
        ByteBuffer.wrap(entry).putLong(time.value()).putInt(routingKey.length());
        routingKey.copyTo(entry, KEY_OFFSET);
        version.copyTo(entry, KEY_OFFSET + routingKey.length());
        entries.add(entry);
        bytes += OVERHEAD_BYTES + entry.length;
        dropOldest();
    }

    private void dropOldest() {
        while (bytes > maxBytes) {
            byte[] oldest = entries.set(first++, DROPPED);
            bytes -= OVERHEAD_BYTES + oldest.length;
            since = HybridTime.max(since, new HybridTime(Place.of(oldest).time()));
        }
        unsorted = Math.max(unsorted, first);
        if (first <= entries.size() / 2) return;
        entries.subList(0, first).clear();
        unsorted -= first;
        first = 0;
    }

    /// Most new entries are in order already. Those of one place stay in the order of their writes.
    private void sort() {
        if (unsorted == entries.size()) return;
        Place least = placeAt(unsorted);
        for (int i = unsorted + 1; i < entries.size(); i++)
            if (placeAt(i).compareTo(least) < 0) least = placeAt(i);
        entries.subList(ceiling(least), entries.size()).sort(Comparator.comparing(Place::of));
        unsorted = entries.size();
    }

    /// The index of the first sorted entry that is not before this place.
    private int ceiling(Place place) {
        int low = first;
        int high = unsorted;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (placeAt(middle).compareTo(place) < 0) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    private Place placeAt(int index) {
        return Place.of(entries.get(index));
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
        sort();
        int index = ceiling(Place.firstAfter(FeedSpans.earliest(spans).value()));
        while (index < entries.size()) {
            Place place = placeAt(index);
            if (place.time() > resolved.value()) break;
            if (page.isFull()) return upTo(index, spans);
            page.countExamined();
            Place wanted = nextWanted(place, spans);
            index = wanted.equals(place) ? addTo(page, place, index) : ceiling(wanted);
        }
        return FeedSpans.joined(raised(spans, resolved));
    }

    /// As in the store, the second write of a command to one key replaces the first. Returns the
    /// index of the next place.
    private int addTo(ChangePage page, Place place, int index) {
        int next = index + 1;
        while (next < entries.size() && placeAt(next).equals(place)) next++;
        Bytes entry = Bytes.wrap(entries.get(next - 1));
        Bytes version = entry.slice(KEY_OFFSET + place.routingKey().length(), entry.length());
        if (page.wants(place.routingKey()))
            page.addVersion(place.routingKey(), new HybridTime(place.time()), version);
        return next;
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

    /// The spans of a reader that has everything before this entry: the earlier keys up to its
    /// time, and the others up to just before it.
    private List<FeedSpan> upTo(int index, List<FeedSpan> spans) {
        Place place = placeAt(index);
        HybridTime time = new HybridTime(place.time());
        boolean isWithinTime = index > first && placeAt(index - 1).time() == place.time();
        Bytes key = isWithinTime ? place.routingKey().compact() : Bytes.EMPTY;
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
