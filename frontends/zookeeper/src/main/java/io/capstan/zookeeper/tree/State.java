package io.capstan.zookeeper.tree;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.zookeeper.call.Step;

/// The tree's counters. A new tree has no nodes, and no row for them.
///
/// The zxid begins at the time in microseconds, and leaps there again after a restore or a
/// recovery. So it never repeats.
///
/// @param epoch the time of the last [HistoryEpoch]. Sessions of another one have expired, since
///   their clients have seen another tree.
/// @param longestLifeMillis of all sessions so far
record State(long zxid, long epoch, long nodes, long ephemerals, int longestLifeMillis) {
    private static final int FORMAT = 1;

    /// Fails the run while a restore has closed the tree.
    static State read(ProgramRows rows) {
        HybridTime epoch = rows.epoch();
        Bytes value = rows.value(RowKeys.STATE).orElse(null);
        if (value == null) return new State(0, epoch.value(), 0, 0, 0);
        var in = new WireReader(value);
        if (in.u8() != FORMAT) throw new IllegalStateException("the tree is being restored");
        var stored = new State(in.i64(), in.i64(), in.varint(), in.varint(), in.i32());
        return stored.epoch == epoch.value()
                ? stored
                : new State(
                        Math.max(stored.zxid + 1, HistoryEpoch.firstNumber(epoch)),
                        epoch.value(),
                        stored.nodes,
                        stored.ephemerals,
                        stored.longestLifeMillis);
    }

    void write(ProgramRows rows) {
        rows.put(
                RowKeys.STATE,
                new WireWriter()
                        .u8(FORMAT)
                        .i64(zxid)
                        .i64(epoch)
                        .varint(nodes)
                        .varint(ephemerals)
                        .i32(longestLifeMillis)
                        .take());
    }

    State at(long newZxid) {
        return new State(newZxid, epoch, nodes, ephemerals, longestLifeMillis);
    }

    State withSessionOf(int lifeMillis) {
        return new State(zxid, epoch, nodes, ephemerals, Math.max(longestLifeMillis, lifeMillis));
    }

    State plus(int count, Step.Life life) {
        return new State(
                zxid,
                epoch,
                nodes + count,
                ephemerals + (life == Step.Life.EPHEMERAL ? count : 0),
                longestLifeMillis);
    }
}
