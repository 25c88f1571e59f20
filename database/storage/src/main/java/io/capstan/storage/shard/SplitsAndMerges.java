package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ClientId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Applies the steps of splits and merges to one [ShardStore].
///
/// Invariant: a split or merge is the only entry of its batch ([#mustWriteBefore]).
public final class SplitsAndMerges {
    /// The most bytes of state that the right side of a merge may have: they form one log entry.
    public static final int MAX_MERGE_BYTES = 4 << 20;

    /// The most bytes of rows that the left side of a merge should have: one batch copies them.
    public static final long MAX_MERGE_LEFT_BYTES = 32L << 20;

    private final ShardStore state;
    private final KvStore store;
    private final DedupRecords dedup;
    private long frozenEpoch;
    private boolean frozenChanged;
    private @Nullable BoundsChange unwritten;

    SplitsAndMerges(ShardStore state, KvStore store, DedupRecords dedup) {
        this.state = state;
        this.store = store;
        this.dedup = dedup;
    }

    void load() {
        store.latest()
                .get(state.rows().layout().section(StoreKeys.FROZEN))
                .ifPresent(epoch -> frozenEpoch = epoch.longAt(0));
    }

    /// The epoch in which the shard was frozen for a merge; 0 if it is not frozen.
    public long frozenEpoch() {
        return frozenEpoch;
    }

    /// Whether the next entry has to wait until the batch is written. `changesBounds`: it is a
    /// split or a merge.
    public boolean mustWriteBefore(boolean changesBounds) {
        return awaitsWrite() || (changesBounds && state.hasPending());
    }

    /// Whether a split or merge is applied and not written yet. Until then reads are refused, and
    /// afterwards [ShardStore#rows] and [ShardStore#transactions] are new objects.
    public boolean awaitsWrite() {
        return unwritten != null;
    }

    /// Applies the entry with this step. `keepsRight` decides whether this node gets the right half
    /// of a split.
    public void apply(
            long index,
            long term,
            HybridTime stamp,
            ShardChange change,
            Predicate<ShardDescriptor> keepsRight) {
        ShardDescriptor before = state.descriptor();
        ShardDescriptor next = change.next(before);
        switch (change) {
            case ShardChange.Split split -> {
                var right = Optional.of(split.rightOf(before)).filter(keepsRight);
                split(index, term, stamp, next, right);
            }
            case ShardChange.Merge merge -> merge(index, term, stamp, next, merge.state());
            case ShardChange.Freeze _ -> freeze(index, term, stamp, next);
            case ShardChange.Cancel _ -> thaw(index, term, stamp, next);
        }
    }

    /// Narrows the shard to `left`. No part may be prepared. The same batch writes the state of
    /// `right` under this replica's id, unless the store already has one of that shard; open it
    /// once the batch is durable. Without `right`, the rows beyond `left` are deleted.
    void split(
            long index,
            long term,
            HybridTime stamp,
            ShardDescriptor left,
            Optional<ShardDescriptor> right) {
        KeyRange givenUp = BoundsChange.givenUp(state.descriptor(), left, right);
        check(state.transactions().prepared().isEmpty(), "%s splits with prepared parts");
        changeBounds(index, term, stamp, left);
        long lastStart = state.transactions().outcomes().lastStoredStartMillis(stamp);
        unwritten =
                new ShardSplit(givenUp, right, state.replica(), state.applied(), dedup, lastStart);
    }

    /// Widens the shard by its right neighbour, whose state is [exported][#export].
    void merge(long index, long term, HybridTime stamp, ShardDescriptor wider, Bytes exported) {
        FrozenState right = FrozenState.decode(exported);
        BoundsChange.checkMerge(state.descriptor(), right.descriptor(), wider);
        check(stamp.isAfter(right.stamp()), "%s merges rows of a later time");
        changeBounds(index, term, stamp, wider);
        right.section(StoreKeys.DEDUP)
                .forEach((client, record) -> dedup.unite(new ClientId(client.longAt(0)), record));
        unwritten = new ShardMerge(right);
    }

    private void changeBounds(long index, long term, HybridTime stamp, ShardDescriptor next) {
        check(!state.hasPending(), "%s changes its bounds within a batch");
        check(frozenEpoch == 0, "%s changes its bounds while it is frozen");
        check(!state.mergesConcurrentWrites(), "%s has no log to change its bounds");
        check(!state.isReplaced(), "%s changes the bounds of a state that was replaced");
        state.adopt(index, term, stamp, next);
    }

    /// From now on the shard refuses all reads and commands as moved. No part may be prepared.
    void freeze(long index, long term, HybridTime stamp, ShardDescriptor next) {
        check(state.transactions().prepared().isEmpty(), "%s freezes with prepared parts");
        state.applyConfiguration(index, term, stamp, next);
        frozenEpoch = next.epoch();
        frozenChanged = true;
    }

    /// Ends a freeze whose merge will never happen.
    public void thaw(long index, long term, HybridTime stamp, ShardDescriptor next) {
        state.applyConfiguration(index, term, stamp, next);
        frozenEpoch = 0;
        frozenChanged = true;
    }

    /// The state of a frozen shard, for a [ShardChange.Merge]; empty if it is larger than
    /// `maxBytes`. Nothing may be [pending][ShardStore#hasPending].
    public Optional<Bytes> export(int maxBytes) {
        check(frozenEpoch != 0 && !state.hasPending(), "%s is exported too early");
        return state.storedState(maxBytes).map(FrozenState::encode);
    }

    /// Whether the stored state is small enough for the right side of a merge. Reads up to
    /// [#MAX_MERGE_BYTES].
    public boolean fitsMerge() {
        return state.storedState(MAX_MERGE_BYTES).isPresent();
    }

    void addTo(KvBatch batch) {
        if (frozenChanged) {
            Bytes key = state.rows().layout().section(StoreKeys.FROZEN);
            if (frozenEpoch == 0) batch.delete(key);
            else batch.put(key, Bytes.ofLong(frozenEpoch));
        }
        if (unwritten != null) unwritten.addTo(batch, store.latest(), state.rows());
    }

    /// Returns whether the batch has changed the bounds.
    boolean written() {
        boolean changedBounds = awaitsWrite();
        frozenChanged = false;
        unwritten = null;
        return changedBounds;
    }

    private void check(boolean holds, String message) {
        Invariant.check(holds, message, state.shard());
    }
}
