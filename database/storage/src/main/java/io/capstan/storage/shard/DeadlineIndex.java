package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.kernel.program.Deadline;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The earliest [deadlines][Deadline] of a shard, in the memory of its leader. It is only a hint:
/// the rows decide.
///
/// Invariant: once a search of the rows has ended, every deadline before [#horizon] is here, under
/// its time or an earlier one, unless it was postponed.
public final class DeadlineIndex {
    /// Beyond this the latest is dropped, and a later search finds it again.
    static final int MAX_ENTRIES = 16_384;

    public record Entry(long atMillis, Bytes key) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            int byTime = Long.compare(atMillis, other.atMillis);
            return byTime != 0 ? byTime : key.compareTo(other.key);
        }
    }

    private static final Entry NO_HORIZON = new Entry(Long.MAX_VALUE, Bytes.EMPTY);

    private final TreeSet<Entry> byTime = new TreeSet<>();
    private final Map<Bytes, Entry> byKey = new LinkedHashMap<>();
    private Entry horizon = NO_HORIZON;

    /// Whether deadlines that were dropped may be due, and those before them are done.
    public boolean needsSearch(long nowMillis) {
        return horizon.atMillis <= nowMillis && byTime.floor(horizon) == null;
    }

    public void searchBegins() {
        horizon = NO_HORIZON;
    }

    /// A search has found the deadline; its row may have changed since.
    public void found(Entry entry) {
        Entry known = byKey.get(entry.key);
        if (known == null && entry.compareTo(horizon) < 0) put(entry);
    }

    /// Null for a deletion.
    void written(Bytes key, @Nullable Bytes value) {
        remove(key);
        if (value != null)
            Deadline.decode(value)
                    .ifPresent(deadline -> found(new Entry(deadline.atMillis(), key)));
    }

    /// Removes and returns the earliest entry if it is due.
    public Optional<Bytes> takeDue(long nowMillis) {
        if (byTime.isEmpty() || byTime.first().atMillis > nowMillis) return Optional.empty();
        Bytes key = byTime.first().key;
        remove(key);
        return Optional.of(key);
    }

    /// The deadline that was just taken is to be looked at again at this time.
    public void postpone(Bytes key, long untilMillis) {
        put(new Entry(untilMillis, key));
    }

    private void put(Entry entry) {
        Entry kept = new Entry(entry.atMillis, entry.key.compact());
        byKey.put(kept.key, kept);
        byTime.add(kept);
        if (byTime.size() <= MAX_ENTRIES) return;
        Entry latest = byTime.last();
        remove(latest.key);
        if (latest.compareTo(horizon) < 0) horizon = latest;
    }

    private void remove(Bytes key) {
        Entry known = byKey.remove(key);
        if (known != null) byTime.remove(known);
    }
}
