package io.capstan.core.crdt;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.DotCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.RequestIdCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BiConsumer;

/// The rows of a shard that hold the chunks of [UpdateArchive]s. A chunk is written once, together
/// with its CRDT, and looks like a deletion. So it reaches every replica, no read shows it, and it
/// is removed once all replicas have had it for a while.
@Internal
public record ArchiveRows(Partitioning partitioning, KeyRange range) {
    /// Ends the key of every chunk, and no key of a client.
    private static final Bytes KEY_MARKER = Bytes.utf8("\0\0archived updates\0");

    private static final int VERSION = 1;

    public static boolean isKey(Bytes key) {
        return key.length() > KEY_MARKER.length()
                && key.slice(key.length() - KEY_MARKER.length(), key.length()).equals(KEY_MARKER);
    }

    /// The key of the CRDT to which the chunk belongs.
    public static Bytes ownerOf(VersionedRow chunk) {
        return open(chunk).bytes();
    }

    /// Whether the CRDT may count an update twice until its archive is searched.
    public static boolean isUnchecked(VersionedRow row) {
        return !isKey(row.key())
                && row.versions().stream().anyMatch(CrdtStateCodec::hasArchive)
                && CrdtState.of(row).archive.isUnchecked();
    }

    /// For a read of an unchecked row. After this code the router asks the other replicas.
    public static Refusal refusal(Bytes key) {
        return new Refusal(
                ErrorCode.LEVEL_UNPROVEN,
                "replicas that were separated are comparing their updates of key "
                        + key
                        + "; retry");
    }

    /// In a hash table it tries about as many keys as there are shards.
    Bytes key(Bytes owner, Dot series, int chunk) {
        WireWriter name = new WireWriter().raw(range.from()).u8(0).i64(KeyHash.of(owner));
        DotCodec.INSTANCE.write(series, name);
        Bytes start = name.varint(chunk).take();
        for (int salt = 0; ; salt++) {
            Bytes key = new WireWriter().raw(start).varint(salt).raw(KEY_MARKER).take();
            if (partitioning == Partitioning.RANGE || range.contains(partitioning.routingKey(key)))
                return key;
        }
    }

    /// Notes the records in the archive, and returns their chunk.
    VersionedRow write(
            Bytes owner,
            SortedMap<RequestId, UpdateRecord> records,
            UpdateArchive archive,
            Dot dot,
            HybridTime now) {
        WireWriter out = new WireWriter().u8(VERSION).bytes(owner);
        VectorClock copies = VectorClock.EMPTY;
        long untilMillis = 0;
        for (Map.Entry<RequestId, UpdateRecord> each : records.entrySet()) {
            RequestIdCodec.INSTANCE.write(each.getKey(), out);
            out.bytes(CrdtStateCodec.encode(each.getValue()));
            copies = copies.merge(each.getValue().events());
            untilMillis = Math.max(untilMillis, each.getValue().keepUntilMillis());
        }
        var series =
                archive.add(
                        new UpdateArchive.Series(
                                dot,
                                now.millis(),
                                1,
                                records.size(),
                                out.size(),
                                copies,
                                untilMillis));
        return new VersionedRow(
                key(owner, series.getKey(), series.getValue().chunks() - 1),
                new RowVersion(
                        dot,
                        now,
                        records.firstKey(),
                        now,
                        VectorClock.EMPTY,
                        Optional.empty(),
                        HybridTime.ZERO,
                        out.take()));
    }

    /// Passes each id with its encoded record.
    static void read(VersionedRow chunk, BiConsumer<RequestId, Bytes> visitor) {
        WireReader in = open(chunk);
        Bytes unusedOwner = in.bytes();
        while (in.remaining() > 0) visitor.accept(RequestIdCodec.INSTANCE.read(in), in.bytes());
    }

    private static WireReader open(VersionedRow chunk) {
        WireReader in = new WireReader(chunk.versions().getLast().resultCache());
        if (in.u8() != VERSION)
            throw new MalformedDataException("unknown version of archived updates");
        return in;
    }
}
