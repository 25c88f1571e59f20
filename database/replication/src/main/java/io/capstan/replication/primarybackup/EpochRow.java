package io.capstan.replication.primarybackup;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What the system group has decided about one shard.
///
/// - `revision`: rises with every change, so that no compare-and-set succeeds twice.
/// - `epoch`, `primary`: the only replica that may ever lead in this epoch.
/// - `inSync`: the replicas that may be promoted, among them the primary.
/// - `ends`: the last index of each earlier epoch in the log of the primary of `endsEpoch`. Entries
///   beyond these ends are lost. Only tables that can lose writes record them.
record EpochRow(
        long revision,
        long epoch,
        ReplicaId primary,
        SortedSet<ReplicaId> inSync,
        long endsEpoch,
        SortedMap<Long, Long> ends) {
    /// The shard has had no primary yet, and has no row.
    static final EpochRow NONE =
            new EpochRow(0, 0, ReplicaId.NONE, new TreeSet<>(), 0, new TreeMap<>());

    /// The ends of older epochs are forgotten, and their entries count as lost.
    static final int MAX_ENDS = 64;

    private static final int VERSION = 1;

    EpochRow {
        inSync = Collections.unmodifiableSortedSet(new TreeSet<>(inSync));
        ends = Collections.unmodifiableSortedMap(new TreeMap<>(ends));
    }

    boolean exists() {
        return revision > 0;
    }

    EpochRow withPrimary(ReplicaId next, long nextEpoch, SortedSet<ReplicaId> set) {
        return new EpochRow(revision + 1, nextEpoch, next, set, endsEpoch, ends);
    }

    EpochRow withInSync(SortedSet<ReplicaId> set) {
        return withPrimary(primary, epoch, set);
    }

    EpochRow withEnds(SortedMap<Long, Long> all) {
        TreeMap<Long, Long> newest = new TreeMap<>(all);
        while (newest.size() > MAX_ENDS) newest.pollFirstEntry();
        return new EpochRow(revision + 1, epoch, primary, inSync, epoch, newest);
    }

    /// Whether the primary of `endsEpoch` lacks this entry of an earlier epoch.
    boolean hasLost(long entryEpoch, long index) {
        return entryEpoch < endsEpoch && index > ends.getOrDefault(entryEpoch, 0L);
    }

    /// Empty for [#NONE].
    Bytes encode() {
        if (!exists()) return Bytes.EMPTY;
        WireWriter out = new WireWriter().u8(VERSION).varint(revision).varint(epoch);
        out.i64(primary.value()).varint(inSync.size());
        for (ReplicaId replica : inSync) out.i64(replica.value());
        out.varint(endsEpoch).varint(ends.size());
        ends.forEach((ended, index) -> out.varint(ended).varint(index));
        return out.bytes();
    }

    static EpochRow decode(Bytes bytes) {
        WireReader in = new WireReader(bytes);
        int version = in.u8();
        if (version != VERSION)
            throw new MalformedDataException("unknown version " + version + " of an epoch row");
        long revision = in.varint();
        long epoch = in.varint();
        ReplicaId primary = new ReplicaId(in.i64());
        SortedSet<ReplicaId> inSync = new TreeSet<>();
        for (int left = in.count(); left > 0; left--) inSync.add(new ReplicaId(in.i64()));
        long endsEpoch = in.varint();
        SortedMap<Long, Long> ends = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) ends.put(in.varint(), in.varint());
        in.requireEnd();
        return new EpochRow(revision, epoch, primary, inSync, endsEpoch, ends);
    }
}
