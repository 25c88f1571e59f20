package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.storage.shard.StateLayout.InheritedOutcomes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Writes a merge: the left shard takes over the state of its right neighbour, which came with the
/// log entry.
///
/// The rows of both go to a new row space. The left shard's old one may still hold the right
/// shard's range for a replica on this node, which may lag, collect garbage or be deleted at any
/// later time. Since no shard ever gains a range in a space that it shares, none of that can reach
/// the merged shard.
record ShardMerge(FrozenState right) implements BoundsChange {
    @Override
    public void addTo(KvBatch batch, KvStore.View view, ShardRows before) {
        StateLayout left = before.layout();
        Bytes space = left.nextSpace();
        List<InheritedOutcomes> inherited = new ArrayList<>(left.inherited());
        addOutcomes(space, batch).ifPresent(inherited::add);
        StateLayout merged =
                new StateLayout(
                        left.shard(),
                        left.generation(),
                        left.addedSpaces() + 1,
                        space,
                        left.outcomeSpace(),
                        inherited);
        merged.addTo(batch);
        copy(before.versionSpan(), merged.versions(), view, batch);
        SectionClaims.release(before.versionSpan(), left.ownSpace(), view, batch);
        copy(StoreKeys.VERSIONS, space, batch);
        copy(StoreKeys.UNFINISHED, left.ownSpace(), batch);
        before.cleared().copyTo(left.section(StoreKeys.CLEARED), KeyRange.ALL, batch);
        copy(StoreKeys.CLEARED, left.ownSpace(), batch);
        addGcHorizon(before, batch);
    }

    private static void copy(VersionSpan rows, Bytes section, KvStore.View view, KvBatch batch) {
        try (KvStore.Cursor cursor = rows.scan(view, rows.from())) {
            while (cursor.next()) {
                Bytes key = cursor.key();
                batch.put(
                        section.concat(key.slice(StoreKeys.PREFIX, key.length())), cursor.value());
            }
        }
    }

    private void copy(byte kind, Bytes space, KvBatch batch) {
        Bytes section = StoreKeys.section(space, kind);
        right.section(kind).forEach((key, value) -> batch.put(section.concat(key), value));
    }

    /// Groups are taken apart. The left shard may have inherited the same commits in other groups,
    /// under the same keys. Brief commits become ordinary ones.
    private Optional<InheritedOutcomes> addOutcomes(Bytes space, KvBatch batch) {
        SortedMap<Bytes, Bytes> outcomes = right.section(StoreKeys.OUTCOMES);
        right.section(StoreKeys.GROUPED_COMMITS)
                .forEach((key, group) -> {
                    for (GroupedCommits.Commit commit :
                            GroupedCommits.decode(BriefCommits.startOfGroup(key), group))
                        outcomes.put(
                                StoreKeys.transaction(commit.attempt().transaction()),
                                OutcomeRecord.committed(commit.attempt(), commit.time()).encode());
                });
        if (outcomes.isEmpty()) return Optional.empty();
        Bytes section = StoreKeys.section(space, StoreKeys.OUTCOMES);
        outcomes.forEach((key, value) -> batch.put(section.concat(key), value));
        return Optional.of(new InheritedOutcomes(space, outcomes.lastKey().longAt(0)));
    }

    /// The merged state has only the versions that both had.
    private void addGcHorizon(ShardRows left, KvBatch batch) {
        Bytes key = left.layout().section(StoreKeys.GC_HORIZON);
        left.gcHorizon()
                .flatMap(ours -> right.gcHorizon().map(theirs -> HybridTime.max(ours, theirs)))
                .ifPresentOrElse(
                        later -> batch.put(key, Bytes.ofLong(later.value())),
                        () -> batch.delete(key));
    }
}
