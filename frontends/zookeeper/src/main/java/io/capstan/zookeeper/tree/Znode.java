package io.capstan.zookeeper.tree;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.zookeeper.call.Acl;
import io.capstan.zookeeper.call.Fields;
import io.capstan.zookeeper.call.NodeStat;
import io.capstan.zookeeper.call.Step;
import org.jspecify.annotations.Nullable;

/// A node of the tree, while a step changes it.
final class Znode {
    /// Longer data has a row of its own, so that a list of children need not pass it.
    static final int MAX_INLINE_BYTES = 256;

    final String path;
    final Step.Life life;
    final long ttlMillis;
    final long owner;
    private final long czxid;
    private final long ctime;
    long mzxid;
    long mtime;
    long pzxid;
    int version;
    int aversion;
    int dataLength;
    int children;

    /// How many children were ever created: the suffix of the next sequential one.
    int sequence;

    Acl acl;
    @Nullable Bytes inlineData;

    Znode(String path, Step.Life life, long ttlMillis, NodeStat stat, Acl acl) {
        this.path = path;
        this.life = life;
        this.ttlMillis = ttlMillis;
        this.acl = acl;
        owner = stat.ephemeralOwner();
        czxid = stat.czxid();
        ctime = stat.ctime();
        mzxid = stat.mzxid();
        mtime = stat.mtime();
        pzxid = stat.pzxid();
        version = stat.version();
        aversion = stat.aversion();
        dataLength = stat.dataLength();
        children = stat.numChildren();
        sequence = (stat.cversion() + children) >>> 1;
    }

    /// `cversion` counts creations and deletions: 3 creations that have left 1 child give 5.
    NodeStat stat() {
        return new NodeStat(
                czxid,
                mzxid,
                ctime,
                mtime,
                version,
                2 * sequence - children,
                aversion,
                owner,
                dataLength,
                children,
                pzxid);
    }

    boolean hasDataRow() {
        return dataLength > MAX_INLINE_BYTES;
    }

    boolean endsWhenEmpty() {
        return life == Step.Life.CONTAINER || life == Step.Life.TTL;
    }

    @SuppressWarnings("EnumOrdinal")
    static Znode decode(String path, Bytes value) {
        var in = new WireReader(value);
        var node =
                new Znode(
                        path,
                        Step.Life.values()[in.u8()],
                        in.varint(),
                        NodeStat.read(in),
                        Acl.read(in));
        node.sequence = in.i32();
        node.inlineData = Fields.readData(in);
        return node;
    }

    @SuppressWarnings("EnumOrdinal")
    Bytes encode() {
        var out =
                new WireWriter(80 + (hasDataRow() ? 0 : dataLength))
                        .u8(life.ordinal())
                        .varint(ttlMillis);
        return Fields.writeData(acl.write(stat().write(out)).i32(sequence), inlineData).take();
    }
}
