package io.capstan.sim.feed;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What clients know about one key: the writes that they tried, the versions that certainly exist,
/// and what they saw as of some times. Every source must agree with all others.
final class KeyVersions {
    /// The writes of one request or transaction, which all get one time or none.
    static final class Write {
        final long begunNanos;
        final Map<KeyVersions, Optional<Bytes>> values = new LinkedHashMap<>();
        @Nullable HybridTime time;
        boolean wasAcknowledged;
        boolean wasRefused;

        Write(long begunNanos) {
            this.begunNanos = begunNanos;
        }

        void committedAt(HybridTime at) {
            if (at.equals(time)) return;
            boolean hadTime = time != null;
            time = at;
            values.forEach((key, value) -> {
                if (hadTime) key.report("a write took effect twice, again at " + at);
                key.exists(at, value);
            });
        }
    }

    /// `row` was the newest version at `asOf`, unless that had expired by `liveAt`.
    private record Sight(String who, HybridTime asOf, HybridTime liveAt, Optional<Row> row) {}

    final TableEntry table;
    final Bytes key;

    /// A deletion has no value.
    final TreeMap<HybridTime, Optional<Bytes>> versions = new TreeMap<>();

    final List<Write> writes = new ArrayList<>();
    private final Map<Bytes, Long> ttlMillis = new TreeMap<>();
    private final List<Sight> sights = new ArrayList<>();
    private final ExternalWorkload.Run run;

    KeyVersions(ExternalWorkload.Run run, TableEntry table, Bytes key) {
        this.run = run;
        this.table = table;
        this.key = key;
    }

    /// Every put has a value of its own.
    void attempted(Write write, Mutation mutation) {
        writes.add(write);
        write.values.put(
                this,
                mutation instanceof Mutation.Put put ? Optional.of(put.value()) : Optional.empty());
        if (mutation instanceof Mutation.Put put && put.expiry() instanceof Expiry.After after)
            ttlMillis.put(put.value(), after.ttl().toMillis());
    }

    private void exists(HybridTime time, Optional<Bytes> value) {
        Optional<Bytes> known = versions.putIfAbsent(time, value);
        if (known != null && !known.equals(value))
            report("it has both " + known + " and " + value + " at " + time);
    }

    void deletionSeen(HybridTime time) {
        exists(time, Optional.empty());
    }

    void rowSeen(Row row) {
        Optional<Bytes> value = Optional.of(row.value());
        writes.stream()
                .filter(write -> value.equals(write.values.get(this)))
                .findFirst()
                .ifPresentOrElse(
                        write -> write.committedAt(row.version()),
                        () -> report("nobody wrote " + row));
        if (!row.expiry().equals(expiry(row.version(), row.value())))
            report(row + " has not the expiry of its put");
    }

    void stateSeen(String who, HybridTime asOf, HybridTime liveAt, Optional<Row> row) {
        row.ifPresent(this::rowSeen);
        sights.add(new Sight(who, asOf, liveAt, row));
    }

    private HybridTime expiry(HybridTime time, Bytes value) {
        Long ttl = ttlMillis.get(value);
        return ttl == null ? HybridTime.ZERO : time.plusMillis(ttl);
    }

    /// Call it once nobody writes or reads any more.
    void check() {
        TreeSet<HybridTime> unexplained = new TreeSet<>(versions.keySet());
        int unknownDeletions = 0;
        boolean mayHaveExpiredUnseen = false;
        for (Write write : writes) {
            if (write.time == null) {
                if (write.wasRefused) continue;
                Optional<Bytes> value = Objects.requireNonNull(write.values.get(this));
                if (value.isEmpty()) unknownDeletions++;
                else mayHaveExpiredUnseen |= ttlMillis.containsKey(value.get());
            } else {
                unexplained.remove(write.time);
                if (write.wasRefused) report("the write at " + write.time + " was refused");
                else if (!write.wasAcknowledged)
                    run.marks().accept(FeedPlan.Mark.FEED_DELIVERED_AN_UNKNOWN_WRITE);
            }
        }
        if (unexplained.size() > unknownDeletions) report("nobody deleted it at " + unexplained);
        for (Sight sight : sights)
            check(sight, mayHaveExpiredUnseen || unknownDeletions > unexplained.size());
    }

    /// `mayLackDeletions`: a write of unknown outcome that nobody has seen may have removed the
    /// row.
    private void check(Sight sight, boolean mayLackDeletions) {
        Map.Entry<HybridTime, Optional<Bytes>> newest = versions.floorEntry(sight.asOf());
        Optional<HybridTime> expected = Optional.empty();
        if (newest != null && newest.getValue().isPresent()) {
            HybridTime expiry = expiry(newest.getKey(), newest.getValue().get());
            if (expiry.equals(HybridTime.ZERO) || expiry.isAfter(sight.liveAt()))
                expected = Optional.of(newest.getKey());
            else run.marks().accept(FeedPlan.Mark.FEED_PASSED_AN_EXPIRED_ROW);
        }
        if (sight.row().map(Row::version).equals(expected)) return;
        if (sight.row().isPresent() || !mayLackDeletions)
            report(sight.who() + " showed " + sight.row() + " as of " + sight.asOf());
    }

    void report(String what) {
        run.violations()
                .report(
                        ViolationCollector.FEED,
                        "key "
                                + key
                                + " of "
                                + table.name()
                                + ": "
                                + what
                                + "; its versions are "
                                + versions);
    }
}
