package io.capstan.core.time;

import io.capstan.core.Internal;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// A set of writes in tables that deliver them in causal order. A replica's writes to a shard have
/// rising times, so one entry with the latest time stands for that write and all earlier ones.
///
/// Writes that the entries do not name are covered by [#untracked]. An immutable value; [#merge]
/// never covers less than its arguments.
@Internal
public final class LatestWrites {
    /// The most entries. Beyond that the oldest ones are replaced by [#untracked].
    public static final int MAX_ENTRIES = 256;

    public static final LatestWrites NONE = new LatestWrites(new long[0], HybridTime.ZERO);

    private static final int REPLICA = 0;
    private static final int SHARD = 1;
    private static final int TIME = 2;

    /// The numbers in one entry.
    public static final int WIDTH = 3;

    /// Ascending by replica, then by shard. Every request merges some, so they are not objects.
    private final long[] entries;

    private final HybridTime untracked;

    private LatestWrites(long[] entries, HybridTime untracked) {
        this.entries = entries;
        this.untracked = untracked;
    }

    public static LatestWrites of(ShardId shard, ReplicaId replica, HybridTime time) {
        return new LatestWrites(
                new long[] {replica.value(), shard.value(), time.value()}, HybridTime.ZERO);
    }

    /// Every write of every shard up to this time.
    public static LatestWrites allUntil(HybridTime time) {
        return new LatestWrites(NONE.entries, time);
    }

    /// From replica, shard and time of each entry; empty if they are too many or out of order.
    public static Optional<LatestWrites> ofEntries(long[] entries, HybridTime untracked) {
        for (int at = WIDTH; at < entries.length; at += WIDTH)
            if (compare(entries, at - WIDTH, entries, at) >= 0) return Optional.empty();
        if (entries.length > MAX_ENTRIES * WIDTH) return Optional.empty();
        return Optional.of(new LatestWrites(entries.clone(), untracked));
    }

    public int size() {
        return entries.length / WIDTH;
    }

    public ReplicaId replica(int entry) {
        return new ReplicaId(entries[entry * WIDTH + REPLICA]);
    }

    public ShardId shard(int entry) {
        return new ShardId(entries[entry * WIDTH + SHARD]);
    }

    public HybridTime time(int entry) {
        return new HybridTime(entries[entry * WIDTH + TIME]);
    }

    /// Any write of any shard up to this time may belong to the set.
    public HybridTime untracked() {
        return untracked;
    }

    public boolean isEmpty() {
        return entries.length == 0 && untracked.value() == 0;
    }

    public HybridTime newest() {
        long newest = untracked.value();
        for (int at = TIME; at < entries.length; at += WIDTH)
            newest = Math.max(newest, entries[at]);
        return new HybridTime(newest);
    }

    public LatestWrites merge(LatestWrites other) {
        if (other.isEmpty()) return this;
        if (isEmpty()) return other;
        long[] theirs = other.entries;
        long[] both = new long[entries.length + theirs.length];
        int length = 0;
        for (int i = 0, j = 0; i < entries.length || j < theirs.length; length += WIDTH) {
            int order =
                    i == entries.length
                            ? 1
                            : j == theirs.length ? -1 : compare(entries, i, theirs, j);
            boolean isOurs = order < 0 || (order == 0 && entries[i + TIME] >= theirs[j + TIME]);
            System.arraycopy(isOurs ? entries : theirs, isOurs ? i : j, both, length, WIDTH);
            if (order <= 0) i += WIDTH;
            if (order >= 0) j += WIDTH;
        }
        HybridTime until = HybridTime.max(untracked, other.untracked);
        return new LatestWrites(Arrays.copyOf(both, length), until).withinLimit();
    }

    /// The entries that `other` does not have with the same or a later time.
    public LatestWrites minus(LatestWrites other) {
        if (isEmpty()) return this;
        long[] theirs = other.entries;
        long[] rest = new long[entries.length];
        int length = 0;
        for (int i = 0, j = 0; i < entries.length; i += WIDTH) {
            while (j < theirs.length && compare(theirs, j, entries, i) < 0) j += WIDTH;
            boolean isThere = j < theirs.length && compare(theirs, j, entries, i) == 0;
            if (isThere && theirs[j + TIME] >= entries[i + TIME]) continue;
            System.arraycopy(entries, i, rest, length, WIDTH);
            length += WIDTH;
        }
        HybridTime until = untracked.isAfter(other.untracked) ? untracked : HybridTime.ZERO;
        return new LatestWrites(Arrays.copyOf(rest, length), until);
    }

    private LatestWrites withinLimit() {
        if (size() <= MAX_ENTRIES) return this;
        long[] times = new long[size()];
        Arrays.setAll(times, entry -> entries[entry * WIDTH + TIME]);
        Arrays.sort(times);
        long dropped = times[size() - MAX_ENTRIES - 1];
        long[] kept = new long[entries.length];
        int length = 0;
        for (int at = 0; at < entries.length; at += WIDTH) {
            if (entries[at + TIME] <= dropped) continue;
            System.arraycopy(entries, at, kept, length, WIDTH);
            length += WIDTH;
        }
        return new LatestWrites(
                Arrays.copyOf(kept, length), HybridTime.max(untracked, new HybridTime(dropped)));
    }

    private static int compare(long[] one, int i, long[] other, int j) {
        int byReplica = Long.compare(one[i + REPLICA], other[j + REPLICA]);
        return byReplica != 0 ? byReplica : Long.compare(one[i + SHARD], other[j + SHARD]);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LatestWrites that
                && untracked.equals(that.untracked)
                && Arrays.equals(entries, that.entries);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(entries) + Long.hashCode(untracked.value());
    }

    @Override
    public String toString() {
        List<String> parts = new ArrayList<>();
        for (int i = 0; i < size(); i++) parts.add(shard(i) + "/" + replica(i) + "=" + time(i));
        if (untracked.value() != 0) parts.add("all=" + untracked);
        return "{" + String.join(", ", parts) + "}";
    }
}
