package io.capstan.replication.multiprimary;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.wire.HybridTimeCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/// The writes of one shard that a replica holds: for each origin its latest one, and with that all
/// earlier ones. An immutable value.
///
/// An origin's writes have consecutive numbers for their dots, and rising times. Vectors are
/// compared by the times, as in session tokens.
///
/// Parker et al., "Detection of Mutual Inconsistency in Distributed Systems" (1983).
record VersionVector(List<Latest> entries) {
    static final VersionVector EMPTY = new VersionVector(List.of());

    /// A replica's numbers continue after a restart, because it tells nobody of a write before that
    /// is durable. So it is one writer for life. One that has lost durable writes accepts no more.
    static WriterIncarnation writerOf(ReplicaId replica) {
        return new WriterIncarnation(replica, 1);
    }

    record Latest(ReplicaId origin, long number, HybridTime time) {
        Dot dot() {
            return new Dot(writerOf(origin), number);
        }
    }

    /// `entries` are ascending by origin.
    VersionVector {
        entries = List.copyOf(entries);
    }

    static VersionVector of(Latest only) {
        return new VersionVector(List.of(only));
    }

    /// Number and time are zero if there is no write of this origin.
    Latest latest(ReplicaId origin) {
        for (Latest each : entries) if (each.origin.equals(origin)) return each;
        return new Latest(origin, 0, HybridTime.ZERO);
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    boolean covers(ReplicaId origin, HybridTime time) {
        return !time.isAfter(latest(origin).time);
    }

    boolean covers(VersionVector other) {
        for (Latest each : other.entries) if (!covers(each.origin, each.time)) return false;
        return true;
    }

    VersionVector merge(VersionVector other) {
        List<Latest> both = new ArrayList<>(entries);
        int at = 0;
        for (Latest each : other.entries) {
            while (at < both.size() && both.get(at).origin.compareTo(each.origin) < 0) at++;
            if (at == both.size() || !both.get(at).origin.equals(each.origin)) both.add(at, each);
            else if (each.time.isAfter(both.get(at).time)) both.set(at, each);
        }
        return new VersionVector(both);
    }

    /// The writes that are in both vectors.
    VersionVector intersect(VersionVector other) {
        List<Latest> common = new ArrayList<>();
        for (Latest ours : entries) {
            Latest theirs = other.latest(ours.origin);
            if (theirs.number > 0) common.add(ours.time.isAfter(theirs.time) ? theirs : ours);
        }
        return new VersionVector(common);
    }

    VersionVector without(ReplicaId origin) {
        return new VersionVector(
                entries.stream().filter(each -> !each.origin.equals(origin)).toList());
    }

    /// The part of `writes` that concerns this shard, and that a replica with this vector may lack.
    /// Up to `completeUntil` it has all writes that still exist.
    LatestWrites missingOf(LatestWrites writes, ShardId shard, HybridTime completeUntil) {
        LatestWrites missing =
                writes.untracked().isAfter(completeUntil)
                        ? LatestWrites.allUntil(writes.untracked())
                        : LatestWrites.NONE;
        for (int i = 0; i < writes.size(); i++)
            if (writes.shard(i).equals(shard) && !covers(writes.replica(i), writes.time(i)))
                missing = missing.merge(LatestWrites.of(shard, writes.replica(i), writes.time(i)));
        return missing;
    }

    LatestWrites inShard(ShardId shard) {
        LatestWrites writes = LatestWrites.NONE;
        for (Latest each : entries)
            writes = writes.merge(LatestWrites.of(shard, each.origin, each.time));
        return writes;
    }

    DotSet dots() {
        DotSet dots = new DotSet();
        for (Latest each : entries)
            dots.add(writerOf(each.origin), new DotSet.Interval(1, each.number));
        return dots;
    }

    void write(WireWriter out) {
        out.varint(entries.size());
        for (Latest each : entries)
            HybridTimeCodec.INSTANCE.write(
                    each.time, out.i64(each.origin.value()).varint(each.number));
    }

    static VersionVector read(WireReader in) {
        List<Latest> entries = new ArrayList<>();
        for (int i = in.count(); i > 0; i--) {
            Latest next =
                    new Latest(
                            new ReplicaId(in.i64()),
                            in.varint(),
                            HybridTimeCodec.INSTANCE.read(in));
            if (next.number == 0
                    || (!entries.isEmpty() && entries.getLast().origin.compareTo(next.origin) >= 0))
                throw new MalformedDataException(
                        "a version vector has a zero, or is not in ascending order");
            entries.add(next);
        }
        return new VersionVector(entries);
    }

    @Override
    public String toString() {
        return "{"
                + String.join(
                        ", ",
                        entries.stream().map(each -> each.origin + "=" + each.number).toList())
                + "}";
    }
}
