package io.capstan.zookeeper.tree;

import io.capstan.core.Bytes;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.program.ProgramRows;
import io.capstan.zookeeper.call.Change;
import java.time.Duration;

/// The recent changes, for watches. Each run that raises the zxid writes one row, which begins with
/// the zxid before it. So a reader notices every gap.
final class ChangeLog {
    private static final Expiry RETENTION = new Expiry.After(Duration.ofMinutes(1));

    /// A run with more stores none, and so leaves a gap.
    private static final int MAX_BYTES = RequestLimits.MAX_VALUE_BYTES;

    /// A page ends after the row that passes one of these.
    private static final int PAGE_BYTES = 256 << 10;

    private static final int PAGE_ROWS = 256;

    private final WireWriter row;

    ChangeLog(long zxidBefore) {
        row = new WireWriter().i64(zxidBefore);
    }

    int bytes() {
        return row.size();
    }

    void add(Change change) {
        if (bytes() <= MAX_BYTES) change.write(row);
    }

    void write(ProgramRows rows, long zxid) {
        if (bytes() <= MAX_BYTES) rows.put(RowKeys.changes(zxid), row.take(), RETENTION);
    }

    /// The program [Change#PROGRAM]. Its page can begin with changes that are not after the zxid.
    static Bytes read(Bytes arguments, ProgramRows rows) {
        long after = arguments.longAt(0);
        long newest = State.read(rows).zxid();
        if (newest <= after) return Bytes.EMPTY;
        var changes = new WireWriter();
        long[] until = {after};
        rows.scan(
                new KeyRange(RowKeys.changes(after + 1), RowKeys.changes(newest + 1)),
                row -> {
                    if (row.value().longAt(0) > until[0]) return false;
                    until[0] = row.key().longAt(RowKeys.CHANGES.length());
                    changes.raw(row.value().slice(Long.BYTES, row.value().length()));
                    return !rows.hasUsed(PAGE_ROWS, PAGE_BYTES);
                });
        return new Change.Page(
                        until[0] == after ? newest : until[0], until[0] > after, changes.take())
                .encode();
    }
}
