package io.capstan.sql.replication;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.layout.TransientRow;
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
    /// index, once [UniqueOrder] has placed the transient rows and the updates of unique columns.
    enum Step {
        TRUNCATE,
        /// Its `after` is a piece of a [TransientRow] until [UniqueOrder] has made it whole.
        TRANSIENT,
        DELETE,
        UPDATE,
        UPDATE_UNIQUE,
        INSERT
    }

    /// As it is stored.
    record Row(Bytes key, Bytes value) {}

    private static final Step[] STEPS = Step.values();

    /// The first half of an update.
    PendingChange deletion() {
        return new PendingChange(time, Step.DELETE, tableOid, before, null, isBeforeReplaced);
    }

    PendingChange insert() {
        return new PendingChange(time, Step.INSERT, tableOid, null, after, false);
    }

    Bytes encodeWhole() {
        KvPage.Entry entry = encode();
        return new WireWriter().bytes(entry.key()).raw(entry.value()).take();
    }

    static PendingChange decodeWhole(Bytes encoded) {
        var in = new WireReader(encoded);
        return decode(new KvPage.Entry(in.bytes(), in.raw(in.remaining())));
    }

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
