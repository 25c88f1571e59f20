package io.capstan.node.replica;

import io.capstan.core.catalog.DeletionGrace;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.VersionHold;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.FeedSupport;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.catalog.Catalog;
import io.capstan.storage.shard.ShardGc;
import io.capstan.storage.shard.ShardRows;
import io.capstan.storage.shard.StoreJob;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Removes old versions of rows, and tombstones, once they are older than the table's policy keeps
/// them. Each changed shard is scanned in small steps, one retention period after the change. The
/// shards take turns, and a reader thread walks for one of them at a time.
///
/// Shards that do not change are not scanned. The expiry of a row that a scan has met counts as a
/// change, and so does a [VersionHold] that has made a scan keep versions.
public final class VersionGc implements HostPart {
    /// The versions checked in one step, and the pause between two steps of the node. A pass over
    /// much data then takes a few percent of a core.
    private static final int VERSIONS_PER_STEP = 1_024;

    private static final long PAUSE_NANOS = 20_000_000L;

    /// Once a scan has lasted half the retention period, the due shards divide that pause, down to
    /// this.
    private static final long NODE_PAUSE_NANOS = 5_000_000L;

    /// The pause while a scan has lasted longer than the retention period: the writes outrun it.
    private static final long HURRIED_PAUSE_NANOS = 1_000_000L;

    /// Such a scan also takes larger steps, because each needs two turns.
    private static final int HURRIED_VERSIONS_PER_STEP = 4_096;

    /// The changed shards share this memory for the keys of their written rows.
    private static final int MAX_NOTE_BYTES = 32 << 20;

    /// Expiry times are compared with the clock at least this often, because it may be set.
    private static final long MAX_EXPIRY_WAIT_MILLIS = 60_000;

    /// One scan of a shard with versions to remove.
    private static final class ShardRun {
        final long startNanos;

        /// What every replica held one retention period earlier. Messages that a replica sent
        /// before it knew of a deletion can no longer arrive.
        final VectorClock stableBefore;

        /// The rows that `collector` scans. A snapshot, a split and a merge each replace them.
        @Nullable ShardRows of;

        @Nullable ShardGc collector;
        boolean wasHeldBack;
        long lastChangeNanos;
        VectorClock stableAtLastChange;

        ShardRun(long startNanos, long changedNanos, VectorClock stableBefore) {
            this.startNanos = startNanos;
            this.stableBefore = stableBefore;
            lastChangeNanos = changedNanos;
            stableAtLastChange = stableBefore;
        }
    }

    private record OpenStep(ReplicaSlot<?> slot, ShardRun run, ShardGc collector, long nextNanos) {}

    private final StoreWriter store;
    private final StoreJob.Runner readers;
    private final Catalog catalog;
    private final ClusterVersion version;
    private final BooleanSupplier isClockReliable;
    private final Map<ReplicaSlot<?>, ShardRun> runs = new LinkedHashMap<>();
    private final Map<ReplicaSlot<?>, HybridTime> nextExpiries = new LinkedHashMap<>();
    private final Set<ReplicaSlot<?>> withoutHorizon = new LinkedHashSet<>();
    private Predicate<TableId> keepsDeletions = _ -> false;
    private Predicate<TableId> isReadBySide = _ -> false;
    private long nextRunNanos = Long.MAX_VALUE;
    private @Nullable OpenStep open;
    private boolean isReading;

    public VersionGc(
            StoreWriter store,
            Catalog catalog,
            StoreJob.Runner readers,
            ClusterVersion version,
            BooleanSupplier isClockReliable) {
        this.isClockReliable = isClockReliable;
        this.readers = readers;
        this.version = version;
        this.store = store;
        this.catalog = catalog;
    }

    /// The failure detector, which it asks, is created later than this object.
    public void keepDeletionsFor(AbsentBatches batches) {
        keepsDeletions = batches::mayConcern;
    }

    /// The tables that pass this test lose no version, because a side without a majority reads
    /// them.
    public void keepVersionsFor(Predicate<TableId> isReadBySide) {
        this.isReadBySide = isReadBySide;
    }

    /// The replica's state has changed.
    public void changed(ReplicaSlot<?> slot, long nowNanos) {
        slot.store.rows().limitCleanupNotes(MAX_NOTE_BYTES / (runs.size() + 1));
        ShardRun run = runs.get(slot);
        if (run == null) {
            schedule(slot, nowNanos, slot.stableMutations());
            if (lacksHorizon(slot)) {
                withoutHorizon.add(slot);
                nextRunNanos = Math.min(nextRunNanos, nowNanos);
            }
        } else {
            run.lastChangeNanos = nowNanos;
            run.stableAtLastChange = slot.stableMutations();
        }
    }

    private boolean lacksHorizon(ReplicaSlot<?> slot) {
        return version.allows(Feature.GC_HORIZON)
                && slot.memory == null
                && slot.tableProtocol().has(Trait.TRANSACTIONS)
                && slot.store.rows().gcHorizon().isEmpty();
    }

    /// Without a record, a restart, split or merge before the first scan would have to assume that
    /// held versions are gone.
    private void recordFirstHorizons() {
        for (ReplicaSlot<?> slot : withoutHorizon) if (slot.runs()) recordHorizon(slot);
        withoutHorizon.clear();
    }

    private void recordHorizon(ReplicaSlot<?> slot) {
        slot.store.rows().recordGcHorizon(slot.versionsSince(), version, store.nextBatch());
    }

    /// The table's `version_age` is changing: the planned scan may be too early or too late.
    void retentionChanged(ReplicaSlot<?> slot, long nowNanos) {
        schedule(slot, nowNanos, slot.stableMutations());
    }

    private void schedule(ReplicaSlot<?> slot, long changedNanos, VectorClock everywhere) {
        // A memory table keeps as many old versions as it has room for.
        if (slot.memory != null) return;
        ShardRun run =
                new ShardRun(changedNanos + retention(slot).toNanos(), changedNanos, everywhere);
        runs.put(slot, run);
        nextRunNanos = Math.min(nextRunNanos, run.startNanos);
    }

    private Duration retention(ReplicaSlot<?> slot) {
        TableId table = slot.store.descriptor().table();
        return catalog.policyChange(table)
                .map(PolicyChange::retentionPolicy)
                .or(() -> catalog.table(table).map(TableEntry::policy))
                .map(policy -> retentionOf(policy, slot.tableProtocol()))
                .orElse(TablePolicy.DEFAULT.versionAge());
    }

    /// Without a single order of writes, tombstones are kept for twice the period: a write that
    /// began before the deletion can still arrive within one period.
    private static Duration retentionOf(TablePolicy policy, TableProtocol protocol) {
        Duration age = policy.versionAge();
        if (!protocol.has(Trait.ONE_ORDER)) return age.multipliedBy(2);
        return age.compareTo(VersionHold.MIN_RETENTION) < 0 ? VersionHold.MIN_RETENTION : age;
    }

    /// Begins or ends a step of a due shard; the deletions go into the turn's batch.
    @Override
    public void run(CurrentTime now) {
        if (now.monotonicNanos() >= nextTimerNanos()) advance(now.monotonicNanos(), now.hybrid());
    }

    private void advance(long nowNanos, HybridTime now) {
        if (store.isBlocked()) {
            nextRunNanos = nowNanos + PAUSE_NANOS;
            return;
        }
        recordFirstHorizons();
        if (open != null) {
            nextRunNanos = open.nextNanos;
            endStep(open, nowNanos);
            open = null;
            return;
        }
        nextRunNanos = Long.MAX_VALUE;
        runs.keySet().removeIf(slot -> !slot.runs());
        List<ReplicaSlot<?>> due = new ArrayList<>();
        runs.forEach((slot, run) -> {
            if (run.startNanos > nowNanos) nextRunNanos = Math.min(nextRunNanos, run.startNanos);
            else due.add(slot);
        });
        if (!due.isEmpty()) takeTurn(due.getFirst(), due.size(), nowNanos, now);
        nextExpiries
                .entrySet()
                .removeIf(next ->
                        !next.getKey().runs()
                                || scheduleIfExpired(
                                        next.getKey(), next.getValue(), nowNanos, now));
    }

    /// Afterwards the shard is the last of those that are `due`.
    private void takeTurn(ReplicaSlot<?> slot, int due, long nowNanos, HybridTime now) {
        ShardRun run = Objects.requireNonNull(runs.remove(slot));
        runs.put(slot, run);
        double periods = (double) (nowNanos - run.startNanos) / retention(slot).toNanos();
        boolean isBehind = periods > 1;
        long pause = isBehind ? HURRIED_PAUSE_NANOS : pauseNanos(periods, due);
        if (isHeldBack(slot)) {
            run.wasHeldBack = true;
            endRun(slot, run, nowNanos);
            nextRunNanos = Math.min(nextRunNanos, nowNanos + pause);
            return;
        }
        ShardGc collector = collectorOf(slot, run);
        if (slot.store.mergesConcurrentWrites())
            collector.keepDeletionsAfter(graceHorizon(slot, run, now));
        open = new OpenStep(slot, run, collector, nowNanos + pause);
        isReading = true;
        nextRunNanos = nowNanos;
        readers.start(
                collector.beginStep(
                        fixHorizon(slot, run, now),
                        isBehind ? HURRIED_VERSIONS_PER_STEP : VERSIONS_PER_STEP),
                () -> isReading = false);
    }

    private static long pauseNanos(double periods, int due) {
        return periods < 0.5 ? PAUSE_NANOS : Math.max(PAUSE_NANOS / due, NODE_PAUSE_NANOS);
    }

    private boolean scheduleIfExpired(
            ReplicaSlot<?> slot, HybridTime expiry, long nowNanos, HybridTime now) {
        if (expiry.isAfter(now)) {
            long millis = Math.min(expiry.millis() - now.millis() + 1, MAX_EXPIRY_WAIT_MILLIS);
            nextRunNanos = Math.min(nextRunNanos, nowNanos + millis * 1_000_000);
            return false;
        }
        if (!slot.store.mergesConcurrentWrites()) slot.delayedAnswers().advanceLogTo(expiry);
        changed(slot, nowNanos);
        return true;
    }

    /// Schedules another scan if the shard has changed after this one began.
    private void endRun(ReplicaSlot<?> slot, ShardRun over, long nowNanos) {
        runs.remove(slot);
        if (over.wasHeldBack) over.lastChangeNanos = nowNanos;
        boolean more = over.lastChangeNanos + retention(slot).toNanos() > over.startNanos;
        if (more && slot.runs()) schedule(slot, over.lastChangeNanos, over.stableAtLastChange);
    }

    private ShardGc collectorOf(ReplicaSlot<?> slot, ShardRun run) {
        ShardGc collector = run.collector;
        if (collector == null || run.of != slot.store.rows()) {
            collector = slot.store.rows().garbageCollector(run.stableBefore, tableTtl(slot));
            run.collector = collector;
            run.of = slot.store.rows();
        }
        return collector;
    }

    /// Earlier reads are refused from now on, and the store learns so before it gets the deletions.
    private HybridTime fixHorizon(ReplicaSlot<?> slot, ShardRun run, HybridTime now) {
        HybridTime horizon = now.plusMillis(-retention(slot).toMillis());
        if (!slot.store.mergesConcurrentWrites()) {
            HybridTime held = oldestHeld(slot, now);
            run.wasHeldBack |= horizon.isAfter(held);
            horizon = HybridTime.min(horizon, held);
            slot.versionsRemovedUntil(horizon);
            recordHorizon(slot);
        } else if (isAvailableSqlTable(slot)) {
            HybridTime held = oldestHeld(slot, now);
            // A job that keeps up is a few seconds behind, which the retention covers.
            if (now.plusMillis(-retention(slot).toMillis() / 2).isAfter(held)) {
                run.wasHeldBack = true;
                horizon = held.plusMillis(-retention(slot).toMillis());
            }
        }
        return horizon;
    }

    /// Of the leaderless tables, only these have sinks and are in the log of a backup.
    private boolean isAvailableSqlTable(ReplicaSlot<?> slot) {
        return catalog.table(slot.store.descriptor().table())
                .filter(table -> FeedSupport.isAvailableSqlTable(table.name(), table.policy()))
                .isPresent();
    }

    private HybridTime graceHorizon(ReplicaSlot<?> slot, ShardRun run, HybridTime now) {
        Duration grace =
                catalog.table(slot.store.descriptor().table())
                        .map(table -> DeletionGrace.of(table.name(), catalog.rows()))
                        .orElse(Duration.ZERO);
        if (grace.compareTo(retention(slot)) <= 0) return HybridTime.MAX;
        run.wasHeldBack |= !slot.store.rows().isClean();
        return HybridTime.ofMillis(Math.max(0, now.millis() - grace.toMillis()));
    }

    /// The feed of a copy needs the deletions, however long the copy takes. And without a log, the
    /// clock alone says which rows have expired.
    private boolean isHeldBack(ReplicaSlot<?> slot) {
        TableId table = slot.store.descriptor().table();
        return (slot.store.mergesConcurrentWrites()
                        && (catalog.copies().needDeletionsOf(table)
                                || !isClockReliable.getAsBoolean()))
                || keepsDeletions.test(table)
                || isReadBySide.test(table);
    }

    /// Discards what was found for other rows, or under other conditions than the present ones.
    private void endStep(OpenStep step, long nowNanos) {
        ReplicaSlot<?> slot = step.slot;
        ShardGc collector = step.collector;
        if (!slot.runs()
                || !step.run.equals(runs.get(slot))
                || step.run.of != slot.store.rows()
                || isHeldBack(slot)) {
            step.run.collector = null;
            return;
        }
        if (!collector.endStep(store.nextBatch())) return;
        slot.store.rows().markIfClean(version, store.nextBatch());
        store.compactAfterNextBatch(collector.takeEmptiedRanges());
        if (collector.nextExpiry().equals(HybridTime.MAX)) nextExpiries.remove(slot);
        else nextExpiries.put(slot, collector.nextExpiry());
        endRun(slot, step.run, nowNanos);
    }

    /// The earliest time that a reader holds; [HybridTime#MAX] if there is none.
    private HybridTime oldestHeld(ReplicaSlot<?> slot, HybridTime now) {
        TableId table = slot.store.descriptor().table();
        HybridTime oldest = HybridTime.MAX;
        for (VersionHold hold : catalog.versionHolds())
            if (hold.covers(table) && !hold.hasEnded(now))
                oldest = HybridTime.min(oldest, hold.since());
        String name = catalog.table(table).map(TableEntry::name).orElse("");
        for (StandingJob job : catalog.jobRows().standing())
            oldest = HybridTime.min(oldest, job.heldSince(name, now));
        return oldest;
    }

    private Duration tableTtl(ReplicaSlot<?> slot) {
        return catalog.table(slot.store.descriptor().table())
                .flatMap(table -> table.policy().quorum())
                .map(QuorumPolicy::ttl)
                .orElse(Duration.ZERO);
    }

    @Override
    public long nextTimerNanos() {
        return isReading ? Long.MAX_VALUE : nextRunNanos;
    }
}
