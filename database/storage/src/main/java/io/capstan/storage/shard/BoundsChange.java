package io.capstan.storage.shard;

import io.capstan.core.Invariant;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.Optional;

/// A split or a merge that is applied and waits for its batch. It is the shard's only entry in that
/// batch, so the store has the whole state before it.
sealed interface BoundsChange permits ShardSplit, ShardMerge {
    /// Adds what changes besides the shard's descriptor, position and dedup records.
    void addTo(KvBatch batch, KvStore.View view, ShardRows before);

    /// The range that a split takes from `parent`. Checks that the halves make up the whole.
    static KeyRange givenUp(
            ShardDescriptor parent, ShardDescriptor left, Optional<ShardDescriptor> right) {
        KeyRange rest = new KeyRange(left.range().until(), parent.range().until());
        check(left.range(), right.map(ShardDescriptor::range).orElse(rest), parent.range());
        return rest;
    }

    static void checkMerge(ShardDescriptor left, ShardDescriptor right, ShardDescriptor merged) {
        Invariant.check(left.table().equals(right.table()), "%s merges with %s", left, right);
        check(left.range(), right.range(), merged.range());
    }

    private static void check(KeyRange left, KeyRange right, KeyRange whole) {
        Invariant.check(
                !left.until().isEmpty()
                        && left.until().equals(right.from())
                        && whole.equals(new KeyRange(left.from(), right.until())),
                "%s and %s are not the two sides of %s",
                left,
                right,
                whole);
    }
}
