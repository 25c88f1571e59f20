package io.capstan.sim.disk;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.ReusedBytes;
import io.capstan.storage.shard.Holes;
import io.capstan.storage.shard.Quarantine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// An in-memory key-value store without a write-ahead log. A batch is atomic and becomes durable
/// with a flush. The store also flushes by itself, at random points. A crash keeps all flushed
/// batches and a random prefix of the later ones.
///
/// The real store may ingest a batch with blocks as files. That makes it durable at once, after all
/// earlier batches. This one does so with every second such batch.
public final class SimStore implements KvStore {
    private record PreviousValue(Bytes key, @Nullable Bytes value) {}

    /// One batch that is not durable, and how to undo it.
    private record UnflushedBatch(List<PreviousValue> previousValues, long bytes) {}

    private final StoreProfile profile;
    private final DeviceScheduler scheduler;
    private final Randomness random;
    private final StoreFaultCounts faultCounts = new StoreFaultCounts();
    private final VersionedMap rows = new VersionedMap();
    private final ArrayDeque<UnflushedBatch> unflushed = new ArrayDeque<>();
    private final View latest = new LatestView();
    private @Nullable DeviceCompletions completions;
    private long written;
    private long durable;
    private long batchesWithBlocks;
    private long unflushedBytes;
    private long generation;
    private long stalledUntil;
    private boolean full;

    public SimStore(StoreProfile profile, DeviceScheduler scheduler, Randomness random) {
        this.profile = profile;
        this.scheduler = scheduler;
        this.random = random;
    }

    /// Reports completions to `to` from now on. Pending flushes are not reported.
    public void attach(DeviceCompletions to) {
        completions = to;
    }

    // ---- the port ---------------------------------------------------------------------------

    @Override
    public View latest() {
        return latest;
    }

    /// After a crash the caches are cold.
    @Override
    public Optional<View> inMemory() {
        return generation == 0 ? Optional.empty() : Optional.of(new PartlyCached(latest, random));
    }

    private record PartlyCached(View all, Randomness random) implements View {
        @Override
        public Optional<Bytes> get(Bytes key) {
            if (random.below(4) == 0) throw new NotInMemory();
            return all.get(key);
        }

        @Override
        public Cursor scan(Bytes from, Bytes until) {
            return new PartlyCachedCursor(all.scan(from, until), random);
        }
    }

    private record PartlyCachedCursor(Cursor all, Randomness random) implements Cursor {
        @Override
        public boolean next() {
            if (random.below(6) == 0) throw new NotInMemory();
            return all.next();
        }

        @Override
        public Bytes key() {
            return all.key();
        }

        @Override
        public Bytes value() {
            return all.value();
        }

        @Override
        public void close() {
            all.close();
        }
    }

    @Override
    public Snapshot snapshot() {
        return new StoreSnapshot(rows.openView());
    }

    @Override
    public WriteResult write(KvBatch batch) {
        if (scheduler.nanos() < stalledUntil) {
            faultCounts.countStalledWrite();
            return WriteResult.STALLED;
        }
        if (full || rows.bytes() + batch.bytes() > profile.capacityBytes()) {
            faultCounts.countFullWrite();
            return WriteResult.FULL;
        }
        List<PreviousValue> undo = new ArrayList<>(batch.changes().size());
        for (KvBatch.Change change : batch.changes()) change(change, undo);
        unflushed.add(new UnflushedBatch(undo, batch.bytes()));
        unflushedBytes += batch.bytes();
        written++;
        if (!batch.blocks().isEmpty() && ++batchesWithBlocks % 2 == 1) makeDurable();
        if (random.below(profile.flushOneIn()) == 0) flushSpontaneously();
        return WriteResult.DONE;
    }

    private void change(KvBatch.Change change, List<PreviousValue> undo) {
        switch (change) {
            case KvBatch.Change.Put put -> set(put.key(), put.value(), undo);
            case KvBatch.Change.Delete delete -> set(delete.key(), null, undo);
            case KvBatch.Change.DeleteRange range -> {
                for (Bytes key : rows.keys(range.from(), range.until())) set(key, null, undo);
            }
        }
    }

    private void set(Bytes key, @Nullable Bytes value, List<PreviousValue> undo) {
        undo.add(new PreviousValue(key, rows.set(key, value)));
    }

    @Override
    public void flush(long ticket) {
        long upTo = written;
        long startGeneration = generation;
        long wait = Math.max(0, stalledUntil - scheduler.nanos());
        scheduler.after(
                wait + profile.flushNanos() / 2 + random.below(profile.flushNanos()),
                () -> {
                    if (startGeneration != generation) return;
                    markDurable(upTo);
                    DeviceCompletions to = completions;
                    if (to != null) to.flushed(ticket);
                });
    }

    @Override
    public long unflushedBytes() {
        return unflushedBytes;
    }

    private void flushSpontaneously() {
        markDurable(written - random.below(Math.min(written - durable, 8) + 1));
    }

    private void markDurable(long batches) {
        while (durable < batches) {
            unflushedBytes -= unflushed.remove().bytes();
            durable++;
        }
    }

    // ---- faults -----------------------------------------------------------------------------

    /// The node crashes: a random number of the latest unflushed batches is lost.
    public void crash() {
        generation++;
        rows.closeAllViews();
        long lost = unflushed.isEmpty() ? 0 : random.below(unflushed.size() + 1);
        faultCounts.countLostBatches(lost);
        for (long i = 0; i < lost; i++) {
            List<PreviousValue> undo = unflushed.removeLast().previousValues();
            for (int each = undo.size() - 1; each >= 0; each--)
                rows.set(undo.get(each).key(), undo.get(each).value());
        }
        written -= lost;
        durable = written;
        unflushed.clear();
        unflushedBytes = 0;
    }

    /// The store is empty, as after the replacement of the disk.
    public void wipe() {
        generation++;
        rows.closeAllViews();
        for (Bytes key : rows.keys(Bytes.EMPTY, Bytes.EMPTY)) rows.set(key, null);
        unflushed.clear();
        unflushedBytes = 0;
        durable = written;
    }

    /// The store durably holds these rows and no others.
    public void replaceAll(SortedMap<Bytes, Bytes> all) {
        wipe();
        all.forEach(rows::set);
    }

    /// Does what the repair of a real store does, after a crash. Some of the keys are lost.
    public void repair(BadBlock block) {
        for (Bytes key : rows.keys(block.keys().from(), block.keys().until()))
            if (random.below(4) > 0) rows.set(key, null);
        for (KvBatch.Change change :
                Quarantine.of(latest, new Holes(List.of(block.keys()))).changes())
            change(change, new ArrayList<>());
    }

    /// As if it had just flushed by itself.
    public void makeDurable() {
        markDurable(written);
    }

    /// Until this moment of the world's time writes are refused and no flush completes.
    public void stall(long untilNanos) {
        stalledUntil = Math.max(stalledUntil, untilNanos);
    }

    /// Whether the store is full from now on.
    public void setFull(boolean now) {
        full = now;
    }

    public StoreFaultCounts faultCounts() {
        return faultCounts;
    }

    /// How many of the written batches had blocks, whether it has ingested them or not.
    public long batchesWithBlocks() {
        return batchesWithBlocks;
    }

    /// The number of rows.
    public int size() {
        return rows.size();
    }

    // ---- views ------------------------------------------------------------------------------

    private final class LatestView implements View {
        @Override
        public Optional<Bytes> get(Bytes key) {
            return Optional.ofNullable(rows.get(key));
        }

        @Override
        public Cursor scan(Bytes from, Bytes until) {
            return new ScanCursor(from, until, rows.openView(), true);
        }
    }

    private final class StoreSnapshot implements Snapshot {
        private final long view;
        private final long born = generation;
        private boolean closed;

        StoreSnapshot(long view) {
            this.view = view;
        }

        @Override
        public Optional<Bytes> get(Bytes key) {
            return Optional.ofNullable(rows.getAt(key, view));
        }

        @Override
        public Cursor scan(Bytes from, Bytes until) {
            Invariant.check(!closed, "a closed snapshot was read");
            return new ScanCursor(from, until, view, false);
        }

        @Override
        public void close() {
            if (closed) return;
            closed = true;
            if (born == generation) rows.closeView();
        }
    }

    private final class ScanCursor implements Cursor {
        private final VersionedMap.ViewCursor walk;
        private final boolean ownsView;
        private final long born = generation;
        private boolean closed;

        ScanCursor(Bytes from, Bytes until, long view, boolean ownsView) {
            walk = rows.new ViewCursor(from, until, view);
            this.ownsView = ownsView;
        }

        @Override
        public boolean next() {
            Invariant.check(!closed, "next() on a closed cursor");
            return walk.next();
        }

        @Override
        public boolean skipTo(Bytes key) {
            walk.seek(key);
            return true;
        }

        @Override
        public Bytes key() {
            return walk.key();
        }

        @Override
        public Bytes value() {
            return Objects.requireNonNull(walk.value());
        }

        /// Like RocksDB's cursor, it overwrites the row before.
        @Override
        public void keyTo(ReusedBytes target) {
            key().copyTo(target.overwrite(key().length()), 0);
        }

        @Override
        public void valueTo(ReusedBytes target) {
            value().copyTo(target.overwrite(value().length()), 0);
        }

        @Override
        public void close() {
            if (closed) return;
            closed = true;
            if (ownsView && born == generation) rows.closeView();
        }
    }
}
