package io.capstan.zookeeper.call;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// ZooKeeper's `Stat`.
public record NodeStat(
        long czxid,
        long mzxid,
        long ctime,
        long mtime,
        int version,
        int cversion,
        int aversion,
        long ephemeralOwner,
        int dataLength,
        int numChildren,
        long pzxid) {
    public static final NodeStat ZERO = new NodeStat(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    public static NodeStat read(WireReader in) {
        return new NodeStat(
                in.i64(),
                in.i64(),
                in.i64(),
                in.i64(),
                in.i32(),
                in.i32(),
                in.i32(),
                in.varint(),
                in.varintAsInt(),
                in.varintAsInt(),
                in.i64());
    }

    public WireWriter write(WireWriter out) {
        return out.i64(czxid)
                .i64(mzxid)
                .i64(ctime)
                .i64(mtime)
                .i32(version)
                .i32(cversion)
                .i32(aversion)
                .varint(ephemeralOwner)
                .varint(dataLength)
                .varint(numChildren)
                .i64(pzxid);
    }
}
