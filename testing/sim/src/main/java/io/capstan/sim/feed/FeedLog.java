package io.capstan.sim.feed;

import io.capstan.core.Bytes;
import io.capstan.core.feed.FeedBatch;
import io.capstan.core.feed.FeedCursor;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// What one feed has delivered to a program that stores it together with the cursor, and the laws
/// for it.
///
/// 1. No change is at or before a resolved time of an earlier batch, and those never fall.
/// 2. Up to the last resolved time, each key has its row of the first scan and then exactly its
///    versions after the start time: none missing, none twice, in order, and no others.
/// 3. A write that begins after the feed has opened is later than its start time.
final class FeedLog {
    /// What survives a crash of the program.
    record Checkpoint(String cursor, int changes, HybridTime resolved) {}

    private final ExternalWorkload.Run run;
    private final String name;
    private final FeedOptions options;
    private final SortedMap<Bytes, KeyVersions> keys = new TreeMap<>();
    private final List<FeedChange> changes = new ArrayList<>();
    private HybridTime resolved = HybridTime.ZERO;
    private HybridTime startTime = HybridTime.ZERO;
    private long openedNanos = Long.MAX_VALUE;

    FeedLog(ExternalWorkload.Run run, String name, FeedOptions options, List<KeyVersions> ofTable) {
        this.run = run;
        this.name = name;
        this.options = options;
        for (KeyVersions each : ofTable)
            if (options.keys().contains(each.key)) keys.put(each.key, each);
    }

    boolean isOpen() {
        return openedNanos != Long.MAX_VALUE;
    }

    void opened(HybridTime start) {
        startTime = start;
        openedNanos = run.world().now();
    }

    HybridTime resolved() {
        return resolved;
    }

    void add(FeedBatch batch) {
        batch.changes().forEach(this::add);
        HybridTime next = batch.resolved().orElse(resolved);
        if (resolved.isAfter(next))
            report("its resolved time fell from " + resolved + " to " + next);
        resolved = next;
    }

    private void add(FeedChange change) {
        KeyVersions key = keys.get(change.key());
        if (key == null) {
            report("it delivered " + change + ", which is outside its keys");
            return;
        }
        if (!resolved.equals(HybridTime.ZERO) && !change.time().isAfter(resolved))
            report("it delivered " + change + " after it had resolved " + resolved);
        change.row().ifPresentOrElse(key::rowSeen, () -> key.deletionSeen(change.time()));
        if (options.hasPrevious() && !change.isFromScan())
            key.stateSeen(
                    "the previous row in " + name,
                    change.time().previous(),
                    change.time(),
                    change.previous());
        changes.add(change);
    }

    Checkpoint checkpoint(FeedCursor cursor) {
        return new Checkpoint(cursor.toString(), changes.size(), resolved);
    }

    void rollBackTo(Checkpoint checkpoint) {
        changes.subList(checkpoint.changes(), changes.size()).clear();
        resolved = checkpoint.resolved();
    }

    /// Call it before the [keys are checked][KeyVersions#check].
    void check() {
        if (!resolved.equals(HybridTime.ZERO)) keys.values().forEach(this::check);
    }

    private void check(KeyVersions key) {
        List<FeedChange> own =
                new ArrayList<>(
                        changes.stream().filter(each -> each.key().equals(key.key)).toList());
        if (options.hasFirstScan()) {
            boolean wasFound = !own.isEmpty() && own.getFirst().isFromScan();
            Optional<Row> row = wasFound ? own.removeFirst().row() : Optional.empty();
            key.stateSeen("the scan of " + name, startTime, startTime, row);
        }
        List<HybridTime> delivered = new ArrayList<>(own.stream().map(FeedChange::time).toList());
        while (!delivered.isEmpty() && delivered.getLast().isAfter(resolved))
            delivered.removeLast();
        if (!delivered.equals(
                List.copyOf(key.versions.subMap(startTime, false, resolved, true).keySet())))
            key.report(name + " delivered " + delivered + " from " + startTime + " to " + resolved);
        for (KeyVersions.Write write : key.writes)
            if (write.begunNanos > openedNanos
                    && write.time != null
                    && !write.time.isAfter(startTime))
                key.report("a write that began after " + name + " had opened is before its start");
    }

    void report(String what) {
        run.violations().report(ViolationCollector.FEED, name + ": " + what);
    }
}
