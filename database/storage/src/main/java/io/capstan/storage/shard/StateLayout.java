package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;

/// Says in which spaces of the store a state generation has its rows and its transaction outcomes.
/// A space is a key prefix of 16 bytes. The layout is local: replicas of one shard may differ in
/// it, and snapshots leave it out.
///
/// A generation that has never split or merged has everything in its own space and stores no
/// layout. Both halves of a split keep the parent's row space, each within its bounds. They also
/// inherit the space with its outcomes, to which nobody writes any more.
///
/// For example, shard 3 splits off shard 8. `3/1` is the space of its generation 1, and `3/1.1` the
/// first further space that this generation has added:
///
/// | shard | rows | new outcomes | inherited outcomes |
/// | --- | --- | --- | --- |
/// | 3, before | `3/1` | `3/1` | |
/// | 3, after | `3/1` | `3/1.1` | `3/1` |
/// | 8 | `3/1` | `8/1` | `3/1` |
///
/// Invariant: a stored layout has a claim on each of its [#sections] ([SectionClaims]).
record StateLayout(
        ShardId shard,
        long generation,
        int addedSpaces,
        Bytes rowSpace,
        Bytes outcomeSpace,
        List<InheritedOutcomes> inherited) {
    /// Outcomes of transactions that began at or before `lastStartMillis`.
    record InheritedOutcomes(Bytes space, long lastStartMillis) {
        boolean isExpiredAt(HybridTime now) {
            return lastStartMillis < TransactionOutcomes.retainedSince(now);
        }

        List<Bytes> sections() {
            return outcomeSections(space);
        }
    }

    static StateLayout unshared(ShardId shard, long generation) {
        Bytes own = StoreKeys.generation(shard, generation);
        return new StateLayout(shard, generation, 0, own, own, List.of());
    }

    static StateLayout of(KvStore.View view, ShardId shard, long generation) {
        return view.get(StoreKeys.section(shard, generation, StoreKeys.LAYOUT))
                .map(stored -> decode(shard, generation, stored))
                .orElseGet(() -> unshared(shard, generation));
    }

    /// The space of everything but rows and outcomes.
    Bytes ownSpace() {
        return StoreKeys.generation(shard, generation);
    }

    /// A section in the generation's own space.
    Bytes section(byte kind) {
        return StoreKeys.section(shard, generation, kind);
    }

    Bytes versions() {
        return StoreKeys.section(rowSpace, StoreKeys.VERSIONS);
    }

    /// The spaces with outcomes, beginning with the one that takes new ones.
    List<Bytes> outcomeSpaces() {
        List<Bytes> spaces = new ArrayList<>(List.of(outcomeSpace));
        for (InheritedOutcomes each : inherited) spaces.add(each.space());
        return spaces;
    }

    /// The sections that other states may use too.
    List<Bytes> sections() {
        List<Bytes> sections = new ArrayList<>(List.of(versions()));
        for (Bytes space : outcomeSpaces()) sections.addAll(outcomeSections(space));
        return sections;
    }

    static List<Bytes> outcomeSections(Bytes space) {
        return List.of(
                StoreKeys.section(space, StoreKeys.GROUPED_COMMITS),
                StoreKeys.section(space, StoreKeys.OUTCOMES));
    }

    /// An empty space, for a layout whose `addedSpaces` is one more.
    Bytes nextSpace() {
        return StoreKeys.addedSpace(shard, generation, addedSpaces + 1);
    }

    /// Stores the layout, with its claims.
    void addTo(KvBatch batch) {
        WireWriter out = new WireWriter().varint(addedSpaces).bytes(rowSpace).bytes(outcomeSpace);
        out.varint(inherited.size());
        for (InheritedOutcomes each : inherited)
            out.bytes(each.space()).i64(each.lastStartMillis());
        batch.put(section(StoreKeys.LAYOUT), out.bytes());
        for (Bytes section : sections()) SectionClaims.claim(section, ownSpace(), batch);
    }

    private static StateLayout decode(ShardId shard, long generation, Bytes stored) {
        WireReader in = new WireReader(stored);
        int addedSpaces = in.varintAsInt();
        Bytes rowSpace = in.bytes();
        Bytes outcomeSpace = in.bytes();
        List<InheritedOutcomes> inherited = new ArrayList<>();
        for (int left = in.count(); left > 0; left--)
            inherited.add(new InheritedOutcomes(in.bytes(), in.i64()));
        return new StateLayout(shard, generation, addedSpaces, rowSpace, outcomeSpace, inherited);
    }

    /// Gives up the inherited outcomes that are past their retention, and returns what is left.
    StateLayout releaseExpired(HybridTime now, KvStore.View view, KvBatch batch) {
        if (inherited.isEmpty()) return this;
        List<InheritedOutcomes> kept = new ArrayList<>();
        for (InheritedOutcomes each : inherited) {
            if (!each.isExpiredAt(now)) kept.add(each);
            else
                for (Bytes section : each.sections())
                    SectionClaims.release(section, ownSpace(), view, batch);
        }
        if (kept.size() == inherited.size()) return this;
        StateLayout next =
                new StateLayout(shard, generation, addedSpaces, rowSpace, outcomeSpace, kept);
        next.addTo(batch);
        return next;
    }
}
