package io.capstan.node.recovery;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.NodeEntryCodec;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.core.wire.TransactionCodecs;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.node.catalog.Catalog;
import io.capstan.storage.shard.Holes;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// What one survivor has: everything that a [RecoveryPlan] depends on, without the rows of tables.
///
/// - `incarnation`: how often the node has started, so that a later start makes this outdated.
/// - `nodes`: all nodes that it has heard of.
/// - `commits`: the commit times that it knows of transactions that may be unfinished somewhere.
/// - `time`: when it was taken; [HybridTime#ZERO] if an earlier program took it.
/// - `damaged`: see [FolderDamage#shards].
record Inventory(
        ClusterId cluster,
        NodeId node,
        long incarnation,
        CatalogCopy catalog,
        List<NodeEntry> nodes,
        List<ShardCopy> copies,
        SortedMap<Attempt, HybridTime> commits,
        HybridTime time,
        SortedMap<ShardId, List<KeyRange>> damaged) {
    private static final Bytes FORMAT = Bytes.utf8("capstan survivor 1\n");

    /// The rows of the system table at an index of its log. `term` is that of the entry, or 0 if
    /// the rows come from the node's catalog file.
    record CatalogCopy(long term, long version, SortedMap<Bytes, Bytes> rows) {
        Catalog open() {
            Catalog catalog = new Catalog();
            catalog.replaceAll(rows, version);
            return catalog;
        }
    }

    /// What the folder alone decides.
    Inventory withoutTime() {
        return new Inventory(
                cluster,
                node,
                incarnation,
                catalog,
                nodes,
                copies,
                commits,
                HybridTime.ZERO,
                damaged);
    }

    Bytes encode() {
        WireWriter out = new WireWriter();
        out.i64(cluster.value()).i64(node.value()).varint(incarnation);
        out.varint(catalog.term()).varint(catalog.version()).varint(catalog.rows().size());
        catalog.rows().forEach((key, value) -> out.bytes(key).bytes(value));
        ListCodec.write(nodes, NodeEntryCodec.INSTANCE, out);
        out.varint(copies.size());
        for (ShardCopy copy : copies) write(copy, out);
        out.varint(commits.size());
        commits.forEach(
                (attempt, at) -> TransactionCodecs.ATTEMPT.write(attempt, out.i64(at.value())));
        if (time.isAfter(HybridTime.ZERO) || !damaged.isEmpty()) out.i64(time.value());
        damaged.forEach((shard, rows) -> new Holes(rows).write(out.i64(shard.value())));
        Bytes body = out.bytes();
        return new WireWriter().raw(FORMAT).i32(checksum(body)).bytes(body).bytes();
    }

    private static void write(ShardCopy copy, WireWriter out) {
        ShardDescriptorCodec.INSTANCE.write(
                copy.descriptor(), out.i64(copy.member().replica().value()));
        out.varint(copy.term()).varint(copy.index()).i64(copy.stamp().value()).bool(copy.intact());
        out.varint(copy.boundsChanges().size());
        for (ShardCopy.BoundsEntry entry : copy.boundsChanges())
            out.i64(entry.shard().value()).varint(entry.term()).varint(entry.version());
        ListCodec.write(copy.prepared(), TransactionCodecs.ATTEMPT, out);
    }

    static Inventory decode(Bytes encoded) {
        if (!encoded.startsWith(FORMAT)) throw new MalformedDataException("it has another format");
        WireReader file = new WireReader(encoded.slice(FORMAT.length(), encoded.length()));
        int stated = file.i32();
        Bytes body = file.bytes();
        if (stated != checksum(body)) throw new MalformedDataException("its checksum is wrong");
        WireReader in = new WireReader(body);
        ClusterId cluster = new ClusterId(in.i64());
        NodeId node = new NodeId(in.i64());
        long incarnation = in.varint();
        var catalog = new CatalogCopy(in.varint(), in.varint(), new TreeMap<>());
        for (int left = in.count(); left > 0; left--) catalog.rows().put(in.bytes(), in.bytes());
        List<NodeEntry> nodes = ListCodec.read(in, NodeEntryCodec.INSTANCE);
        List<ShardCopy> copies = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) copies.add(readCopy(node, in));
        SortedMap<Attempt, HybridTime> commits = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) {
            HybridTime time = new HybridTime(in.i64());
            commits.put(TransactionCodecs.ATTEMPT.read(in), time);
        }
        HybridTime taken = in.remaining() > 0 ? new HybridTime(in.i64()) : HybridTime.ZERO;
        SortedMap<ShardId, List<KeyRange>> damaged = new TreeMap<>();
        while (in.remaining() > 0) damaged.put(new ShardId(in.i64()), Holes.read(in).ranges());
        return new Inventory(
                cluster, node, incarnation, catalog, nodes, copies, commits, taken, damaged);
    }

    private static ShardCopy readCopy(NodeId node, WireReader in) {
        return new ShardCopy(
                new Member(new ReplicaId(in.i64()), node),
                ShardDescriptorCodec.INSTANCE.read(in),
                in.varint(),
                in.varint(),
                new HybridTime(in.i64()),
                in.bool(),
                readBoundsChanges(in),
                ListCodec.read(in, TransactionCodecs.ATTEMPT));
    }

    private static List<ShardCopy.BoundsEntry> readBoundsChanges(WireReader in) {
        List<ShardCopy.BoundsEntry> entries = new ArrayList<>();
        for (int left = in.count(); left > 0; left--)
            entries.add(new ShardCopy.BoundsEntry(new ShardId(in.i64()), in.varint(), in.varint()));
        return entries;
    }

    static int checksum(Bytes bytes) {
        CRC32C crc = new CRC32C();
        bytes.addTo(crc);
        return (int) crc.getValue();
    }
}
