package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Turns every state that has [Holes] into a [KeptState]. Whoever repairs a store writes this batch
/// before a host may open it.
///
/// Invariant: afterwards no pointer, unfinished snapshot or pending deletion depends on a key in a
/// hole.
public final class Quarantine {
    private final KvStore.View view;
    private final Holes holes;
    private final KvBatch batch = new KvBatch();
    private final SortedMap<Bytes, KeptState> kept = new TreeMap<>();

    private Quarantine(KvStore.View view, Holes holes) {
        this.view = view;
        this.holes = holes;
    }

    public static KvBatch of(KvStore.View view, Holes holes) {
        var quarantine = new Quarantine(view, holes);
        for (KeptState earlier : KeptState.all(view)) quarantine.kept.put(earlier.space(), earlier);
        quarantine.generations().forEach(quarantine::examine);
        return quarantine.batch;
    }

    /// Those that have keys, a claim or a pointer. A hole may have taken any two of these.
    private SortedMap<ShardId, SortedSet<Long>> generations() {
        List<Bytes> spaces = new ArrayList<>(SectionClaims.byUser(view).keySet());
        for (Bytes from = Bytes.EMPTY; ; from = spaces.getLast().prefixEnd())
            try (KvStore.Cursor keys = view.scan(from, Bytes.EMPTY)) {
                if (!keys.next()) break;
                spaces.add(keys.key().slice(0, StoreKeys.SPACE));
            }
        SortedMap<ShardId, SortedSet<Long>> all = new TreeMap<>();
        for (Bytes space : spaces)
            all.computeIfAbsent(new ShardId(space.longAt(0)), _ -> new TreeSet<>())
                    .add(StoreKeys.generationOfSpace(space.longAt(Long.BYTES)));
        all.forEach((shard, its) -> {
            its.remove(StoreKeys.NO_GENERATION);
            StateGenerations.pointer(view, shard).ifPresent(active -> its.add(active.generation()));
        });
        return all;
    }

    private void examine(ShardId shard, SortedSet<Long> generations) {
        boolean isHit = !holes.under(Bytes.ofLong(shard.value())).isEmpty();
        Optional<KeptState> active = active(shard, generations);
        for (long generation : generations) {
            StateLayout layout = StateLayout.of(view, shard, generation);
            // Its claims are stored under other shards, where a hole may have taken them.
            if (view.get(layout.section(StoreKeys.LAYOUT)).isPresent()) layout.addTo(batch);
            Holes own = holesOf(layout);
            KeptState earlier = kept.get(layout.ownSpace());
            if (active.isPresent() && active.get().generation() == generation) {
                if (own.isEmpty()) continue;
                batch.delete(StateGenerations.pointerKey(shard));
                batch.delete(InstallProgress.key(shard));
                (earlier == null ? active.get() : earlier).with(own).addTo(batch);
            } else if (earlier != null) {
                earlier.with(own).addTo(batch);
            } else if (isHit || isInstalling(shard, generation)) {
                batch.delete(InstallProgress.key(shard));
                new KeptState(shard, generation, ReplicaId.NONE, 0, false, own).addTo(batch);
            }
        }
        if (isHit) batch.delete(InstallProgress.key(shard));
    }

    private boolean isInstalling(ShardId shard, long generation) {
        return InstallProgress.of(view, shard)
                .filter(half -> half.generation() == generation)
                .isPresent();
    }

    /// Without a reliable pointer, the newest generation is the best guess.
    private Optional<KeptState> active(ShardId shard, SortedSet<Long> generations) {
        if (holes.contain(StateGenerations.pointerKey(shard)) && !generations.isEmpty())
            return Optional.of(
                    new KeptState(shard, generations.last(), ReplicaId.NONE, 0, true, Holes.NONE));
        return StateGenerations.owner(view, shard)
                .flatMap(owner -> KeptState.of(view, shard, owner));
    }

    /// The halves of a split share a section of rows, in which each has only its own range.
    private Holes holesOf(StateLayout layout) {
        Bytes space = layout.ownSpace();
        Bytes ownRows = layout.section(StoreKeys.VERSIONS);
        KeyRange range =
                view.get(layout.section(StoreKeys.DESCRIPTOR))
                        .map(stored -> StoredDescriptor.decode(stored).range())
                        .orElse(KeyRange.ALL);
        var rows = new VersionSpan(layout.versions(), range);
        Holes own =
                holes.under(StoreKeys.generation(layout.shard(), StoreKeys.NO_GENERATION))
                        .and(holes.within(space, ownRows))
                        .and(holes.within(ownRows.prefixEnd(), space.prefixEnd()))
                        .and(holes.within(rows.from(), rows.until()));
        for (Bytes outcomes : layout.outcomeSpaces())
            for (Bytes section : StateLayout.outcomeSections(outcomes))
                own = own.and(holes.under(section));
        return own;
    }
}
