package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Makes a [KeptState] its shard's active one again, for a recovery, and says which rows it may
/// lack.
public final class StateSalvage {
    /// Ends an escaped routing key, also one that was cut after a zero.
    private static final Bytes KEY_END = Bytes.wrap(new byte[] {0, 1});

    private final KvStore.View view;
    private final KeptState kept;
    private final StateLayout layout;
    private final ShardDescriptor descriptor;

    /// `published`: the catalog's row, for a state that has lost its own.
    public StateSalvage(KvStore.View view, KeptState kept, ShardDescriptor published) {
        this.view = view;
        this.kept = kept;
        layout = layoutOf(view, kept);
        Bytes key = kept.section(StoreKeys.DESCRIPTOR);
        descriptor =
                view.get(key)
                        .filter(_ -> !kept.holes().contain(key))
                        .map(StoredDescriptor::decode)
                        .orElse(published);
    }

    /// If the layout is lost, a claim may still tell where the rows are.
    private static StateLayout layoutOf(KvStore.View view, KeptState kept) {
        StateLayout stored = StateLayout.of(view, kept.shard(), kept.generation());
        if (view.get(kept.section(StoreKeys.LAYOUT)).isPresent()) return stored;
        List<Bytes> claimed = SectionClaims.byUser(view).getOrDefault(kept.space(), List.of());
        int addedSpaces =
                claimed.stream().mapToInt(section -> section.intAt(Long.BYTES)).max().orElse(0);
        return claimed.stream()
                .filter(section -> section.at(StoreKeys.SPACE) == StoreKeys.VERSIONS)
                .findFirst()
                .map(rows ->
                        new StateLayout(
                                kept.shard(),
                                kept.generation(),
                                addedSpaces,
                                rows.slice(0, StoreKeys.SPACE),
                                kept.space(),
                                List.of()))
                .orElse(stored);
    }

    /// The routing keys whose rows may be missing or outdated. A hole beside the rows may have
    /// taken a prepared write or a range's deletion, and so concerns all of them.
    public List<KeyRange> unreliableRows() {
        List<KeyRange> rows = new ArrayList<>();
        for (KeyRange hole : kept.holes().ranges()) {
            if (liesIn(hole, layout.versions()))
                rows.add(
                        new KeyRange(
                                rowOf(hole.from()),
                                rowOf(hole.until()).concat(Bytes.wrap(new byte[1]))));
            else if (liesIn(hole, kept.section(StoreKeys.MERGED)))
                rows.add(new KeyRange(rest(hole.from()), rest(hole.until())));
            else return List.of(descriptor.range());
        }
        return rows;
    }

    private static boolean liesIn(KeyRange hole, Bytes section) {
        return hole.from().startsWith(section) && hole.until().startsWith(section);
    }

    private static Bytes rowOf(Bytes bound) {
        return StoreKeys.rowOfBound(bound.concat(KEY_END));
    }

    private static Bytes rest(Bytes key) {
        return key.slice(StoreKeys.PREFIX, key.length());
    }

    /// If its position is unreliable: the time of its newest row, up to which entries must not be
    /// applied again.
    public Optional<HybridTime> reachedAtLeast() {
        if (!kept.holes().contain(kept.section(StoreKeys.APPLIED))) return Optional.empty();
        HybridTime newest = HybridTime.ZERO;
        var span = new VersionSpan(layout.versions(), descriptor.range());
        try (KvStore.Cursor versions = span.scan(view, span.from())) {
            while (versions.next())
                newest = HybridTime.max(newest, StoreKeys.stamp(versions.key()));
        }
        return Optional.of(newest);
    }

    /// Gives a state with an unreliable position this one, unless it knows a later one.
    public void advanceTo(long index, long term, HybridTime stamp, KvBatch batch) {
        Bytes key = kept.section(StoreKeys.APPLIED);
        if (view.get(key)
                .map(AppliedState::decode)
                .filter(stored -> stored.index() >= index && !stamp.isAfter(stored.stamp()))
                .isEmpty()) batch.put(key, new AppliedState(index, term, stamp, 0).encode());
    }

    public void reinstate(ReplicaId replica, KvBatch batch) {
        kept.release(view, batch);
        if (!layout.equals(StateLayout.unshared(kept.shard(), kept.generation())))
            layout.addTo(batch);
        batch.put(kept.section(StoreKeys.DESCRIPTOR), StoredDescriptor.encode(descriptor));
        StateGenerations.switchTo(
                view,
                kept.shard(),
                new GenerationPointer(kept.generation(), replica, 0, kept.creationEpoch()),
                batch);
        if (!kept.holes().isEmpty()) dropUnreliableMergedRows(batch);
    }

    /// An outdated row would spread to replicas that have deleted it, and one without its pieces
    /// cannot be read.
    private void dropUnreliableMergedRows(KvBatch batch) {
        Bytes section = kept.section(StoreKeys.MERGED);
        Bytes pieces = kept.section(StoreKeys.PIECES);
        boolean hasPeers = descriptor.members().size() > 1;
        try (KvStore.Cursor rows = view.scan(section, section.prefixEnd())) {
            while (rows.next()) {
                Bytes from = StoreKeys.firstVersion(pieces, rest(rows.key()));
                Bytes until = StoreKeys.afterVersions(pieces, rest(rows.key()));
                boolean isInHole = kept.holes().contain(rows.key());
                boolean lacksPieces =
                        RowPieces.Summary.isIn(rows.value())
                                && (isInHole || !kept.holes().within(from, until).isEmpty());
                if (lacksPieces) batch.deleteRange(from, until);
                if (lacksPieces || (isInHole && hasPeers)) batch.delete(rows.key());
            }
        }
    }
}
