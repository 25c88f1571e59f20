package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A state generation that no replica may use, because it or its log is damaged. It stays in the
/// store until its shard is whole again, since a recovery may need what is left.
///
/// No pointer names it, and a claim reserves its number. So a program that does not know these rows
/// sees a replica without a state, and leaves the generation alone.
///
/// - `replica`: its last owner; [ReplicaId#NONE] if that is unknown.
/// - `wasActive`: false for the remains of other generations.
public record KeptState(
        ShardId shard,
        long generation,
        ReplicaId replica,
        long creationEpoch,
        boolean wasActive,
        Holes holes) {

    /// By shard and generation.
    public static List<KeptState> all(KvStore.View view) {
        List<KeptState> all = new ArrayList<>();
        for (ShardId shard : StateGenerations.shardsWithKeys(view)) {
            Bytes section = StoreKeys.section(shard, StoreKeys.NO_GENERATION, StoreKeys.KEPT);
            try (KvStore.Cursor rows = view.scan(section, section.prefixEnd())) {
                while (rows.next()) {
                    WireReader in = new WireReader(rows.value());
                    all.add(
                            new KeptState(
                                    shard,
                                    rows.key().longAt(StoreKeys.PREFIX),
                                    new ReplicaId(in.i64()),
                                    in.varint(),
                                    in.bool(),
                                    Holes.read(in)));
                }
            }
        }
        return all;
    }

    /// The shard's active state, if it belongs to this replica.
    public static Optional<KeptState> of(KvStore.View view, ShardId shard, ReplicaId replica) {
        return StateGenerations.pointer(view, shard)
                .filter(its -> its.replica().equals(replica))
                .map(its ->
                        new KeptState(
                                shard,
                                its.generation(),
                                replica,
                                its.creationEpoch(),
                                true,
                                Holes.NONE));
    }

    static Bytes key(ShardId shard, long generation) {
        return StoreKeys.section(shard, StoreKeys.NO_GENERATION, StoreKeys.KEPT)
                .concat(Bytes.ofLong(generation));
    }

    KeptState with(Holes more) {
        return new KeptState(shard, generation, replica, creationEpoch, wasActive, holes.and(more));
    }

    Bytes space() {
        return StoreKeys.generation(shard, generation);
    }

    Bytes section(byte kind) {
        return StoreKeys.section(shard, generation, kind);
    }

    public void addTo(KvBatch batch) {
        WireWriter out =
                new WireWriter().i64(replica.value()).varint(creationEpoch).bool(wasActive);
        holes.write(out);
        batch.put(key(shard, generation), out.bytes());
        SectionClaims.claim(section(StoreKeys.KEPT), space(), batch);
    }

    /// Ends the keeping, and leaves the rows.
    void release(KvStore.View view, KvBatch batch) {
        batch.delete(key(shard, generation));
        batch.delete(StoreKeys.obsolete(shard, generation));
        SectionClaims.release(section(StoreKeys.KEPT), space(), view, batch);
    }

    /// No other batch may be waiting.
    public void delete(KvStore.View view, KvBatch batch) {
        release(view, batch);
        if (!holes.contain(section(StoreKeys.DESCRIPTOR))
                && !holes.contain(section(StoreKeys.LAYOUT))) {
            StateGenerations.delete(StateLayout.of(view, shard, generation), view, batch);
            return;
        }
        // Its bounds may be those before a split, and cover the rows of a neighbour.
        for (Bytes shared : SectionClaims.byUser(view).getOrDefault(space(), List.of()))
            SectionClaims.release(shared, space(), view, batch);
        SectionClaims.deleteUnclaimed(space(), view, batch);
    }
}
