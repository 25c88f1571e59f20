package io.capstan.sql.replication;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.store.KvPage;
import org.jspecify.annotations.Nullable;

/// A change that waits until all earlier ones are known. Its entry sorts by time, step, table and
/// row.
///
/// @param tableOid that of the table which stores the row
/// @param isBeforeReplaced whether `before` lies in storage that this commit has replaced
record PendingChange(
        HybridTime time,
        Step step,
        int tableOid,
        @Nullable Row before,
        @Nullable Row after,
        boolean isBeforeReplaced) {

    /// The history has only each row's last state in a commit. In this order they violate no unique
    /// index.
    ///
    /// Two updates of unique columns may have no such order, as when they swap values. So each of
    /// these has all four steps with `UNIQUE`. The first counts them. A table's only one stays an
    /// update, and several become deletions and inserts.
    enum Step {
        TRUNCATE,
        COUNT_UNIQUE,
        DELETE,
        DELETE_UNIQUE,
        UPDATE,
        UPDATE_UNIQUE,
        INSERT_UNIQUE,
        INSERT
    }

    /// As it is stored.
    record Row(Bytes key, Bytes value) {}

    private static final Step[] STEPS = Step.values();

    static HybridTime timeOf(KvPage.Entry entry) {
        return new HybridTime(entry.key().longAt(0));
    }

    @SuppressWarnings(
            "EnumOrdinal") // the steps are sorted in their order, and no entry outlasts its stream
    KvPage.Entry encode() {
        Row either = after == null ? before : after;
        var key = new WireWriter().i64(time.value()).u8(step.ordinal()).i32(tableOid);
        if (either != null) key.raw(either.key());
        var value =
                new WireWriter().bool(isBeforeReplaced).bool(before != null).bool(after != null);
        if (before != null) value.bytes(before.key()).bytes(before.value());
        if (after != null) value.bytes(after.value());
        return new KvPage.Entry(key.take(), value.take());
    }

    static PendingChange decode(KvPage.Entry entry) {
        var key = new WireReader(entry.key());
        var time = new HybridTime(key.i64());
        Step step = STEPS[key.u8()];
        int tableOid = key.i32();
        var value = new WireReader(entry.value());
        boolean isBeforeReplaced = value.bool();
        boolean hasBefore = value.bool();
        boolean hasAfter = value.bool();
        return new PendingChange(
                time,
                step,
                tableOid,
                hasBefore ? new Row(value.bytes(), value.bytes()) : null,
                hasAfter ? new Row(key.raw(key.remaining()), value.bytes()) : null,
                isBeforeReplaced);
    }
}
