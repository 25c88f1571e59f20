package io.capstan.operatorsim.law;

import io.capstan.operatorsim.application.Item;
import io.capstan.sim.clock.SimClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The writes of each key, from which follows what a table may hold at some time.
///
/// Invariant: the writes of a key do not overlap, and lie further apart than clocks can differ. A
/// key is not written again once its state is in doubt, so that a write may take effect however
/// late.
final class WriteHistory {
    static final long ABSENT = 0;

    /// More than clocks differ, and than protocols round.
    static final long SLACK_MILLIS = 2_000;

    private static final long OPEN = Long.MAX_VALUE / 2;

    /// One state of a key.
    static final class Write {
        final int key;
        final long value;
        final int ttlSeconds;
        final long begun;
        private long acknowledged = OPEN;

        /// When the next write of the key was acknowledged.
        private long replaced = OPEN;

        Write(int key, long value, int ttlSeconds, long begun) {
            this.key = key;
            this.value = value;
            this.ttlSeconds = ttlSeconds;
            this.begun = begun;
        }

        private boolean isPossible(long from, long to) {
            return begun <= to && replaced >= from;
        }

        private long earliestExpiry() {
            return begun + 1_000L * ttlSeconds - SLACK_MILLIS;
        }

        private boolean allowsExpiry(long millis) {
            if (ttlSeconds == 0) return millis == Item.NEVER;
            return millis == Item.SOME_TIME
                    || (millis >= earliestExpiry()
                            && millis <= acknowledged + 1_000L * ttlSeconds + SLACK_MILLIS);
        }

        @Override
        public String toString() {
            return (value == ABSENT ? "absent" : "value " + value)
                    + (ttlSeconds == 0 ? "" : " for " + ttlSeconds + " s")
                    + " at "
                    + Math.max(0, begun - SimClock.WALL_AT_ZERO_MILLIS)
                    + " ms"
                    + (acknowledged == OPEN ? " (unknown)" : "");
        }
    }

    private final SortedMap<Integer, List<Write>> byKey = new TreeMap<>();
    private final SortedSet<Integer> inDoubt = new TreeSet<>();

    /// The states from before the times of a [#rewind]. A schedule's last full backup may still
    /// have them.
    private final List<Write> older = new ArrayList<>();

    /// They have lost a write that expires, which a follower may have got.
    private final SortedSet<Integer> onceExpiring = new TreeSet<>();

    private long tableTtlSince = OPEN;

    int newKey() {
        int key = byKey.size() + 1;
        Write none = new Write(key, ABSENT, 0, 0);
        none.acknowledged = 0;
        byKey.put(key, new ArrayList<>(List.of(none)));
        return key;
    }

    /// The keys that may be written now.
    List<Integer> settledKeys(long now, boolean withDeleted) {
        return byKey.values().stream()
                .map(List::getLast)
                .filter(last ->
                        !inDoubt.contains(last.key)
                                && last.ttlSeconds == 0
                                && (withDeleted || last.value != ABSENT)
                                && last.acknowledged + SLACK_MILLIS < now)
                .map(last -> last.key)
                .toList();
    }

    Write begin(int key, long value, int ttlSeconds, long now) {
        Write write = new Write(key, value, ttlSeconds, now);
        writesOf(key).add(write);
        return write;
    }

    void acknowledge(Write write, long now) {
        write.acknowledged = now;
        List<Write> writes = writesOf(write.key);
        writes.get(writes.size() - 2).replaced = now;
        olderOf(write.key).forEach(old -> old.replaced = Math.min(old.replaced, now));
    }

    /// Rows that are written from now on may expire, although their writers did not ask for it.
    void tableGetsTtl(long now) {
        tableTtlSince = now;
    }

    /// Whether an expiry may have removed the key by now. Feeds do not deliver that.
    boolean mayHaveExpired(int key, long now) {
        return onceExpiring.contains(key)
                || writesOf(key).stream().anyMatch(write -> mayHaveExpired(write, now));
    }

    private boolean mayHaveExpired(Write write, long now) {
        return hasTableTtl(write) || (write.ttlSeconds > 0 && now >= write.earliestExpiry());
    }

    private boolean hasTableTtl(Write write) {
        return tableTtlSince != OPEN && write.acknowledged >= tableTtlSince;
    }

    boolean isInDoubt(int key) {
        return inDoubt.contains(key) || writesOf(key).getLast().acknowledged == OPEN;
    }

    /// Each key goes back to a state that it had between these times.
    void rewind(long from, long to, long now) {
        for (Write old : older) if (old.isPossible(from, to)) old.replaced = OPEN;
        byKey.forEach((key, writes) -> {
            if (isInDoubt(key)) inDoubt.add(key);
            if (mayHaveExpired(key, now)) onceExpiring.add(key);
            writes.stream().filter(write -> write.replaced < from).forEach(older::add);
            writes.removeIf(write ->
                    !write.isPossible(from, to)
                            && !(write.acknowledged == OPEN && write.begun > to));
            writes.forEach(write -> write.replaced = OPEN);
            if (writes.size() > 1) inDoubt.add(key);
        });
    }

    private Stream<Write> olderOf(int key) {
        return older.stream().filter(write -> write.key == key);
    }

    /// Describes a key whose state it cannot have had between these times.
    Optional<String> contradiction(SortedMap<Integer, Item> rows, long from, long to) {
        return Stream.concat(byKey.keySet().stream(), rows.keySet().stream())
                .filter(key ->
                        Stream.concat(writesOf(key).stream(), olderOf(key))
                                .noneMatch(write ->
                                        write.isPossible(from, to)
                                                && explains(write, rows.get(key), to)))
                .findFirst()
                .map(key ->
                        "key "
                                + key
                                + " is "
                                + Objects.toString(rows.get(key), "absent")
                                + " after "
                                + writesOf(key));
    }

    private boolean explains(Write write, @Nullable Item found, long now) {
        if (found == null) return write.value == ABSENT || mayHaveExpired(write, now);
        return found.value() == write.value
                && (hasTableTtl(write) || write.allowsExpiry(found.expiryMillis()));
    }

    boolean hasTtl(int key, Item found, int ttlSeconds) {
        return writesOf(key).stream()
                .anyMatch(write -> write.value == found.value() && write.ttlSeconds == ttlSeconds);
    }

    private List<Write> writesOf(int key) {
        return byKey.getOrDefault(key, List.of());
    }
}
