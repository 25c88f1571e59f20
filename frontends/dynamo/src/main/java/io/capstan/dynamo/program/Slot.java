package io.capstan.dynamo.program;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.dynamo.table.ChangeStream;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.RowKind;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueCodec;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.kernel.program.ProgramRows;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of one slot while a program runs, and all that follows from a change of an item.
///
/// Invariants
/// 1. The changes of an item get rising numbers, so a pending change gets its number before the
///    item changes again.
/// 2. A change is in the stream and in the queue for global indexes once it has its number.
final class Slot {
    final ProgramRows rows;
    final Bytes prefix;
    final WriteRules rules;
    private boolean hasQueued;

    Slot(ProgramRows rows, Bytes prefix, WriteRules rules) {
        this.rows = rows;
        this.prefix = prefix;
        this.rules = rules;
    }

    /// Null if the slot is not, or no longer, one of this incarnation.
    static @Nullable Slot open(ProgramRows rows, Bytes prefix, long incarnation) {
        WriteRules rules =
                rows.value(RowKind.RULES.in(prefix)).map(WriteRules::decode).orElse(null);
        return rules == null || rules.incarnation() != incarnation
                ? null
                : new Slot(rows, prefix, rules);
    }

    /// Whether this run has queued a change for global indexes.
    boolean hasQueued() {
        return hasQueued;
    }

    /// The item, for a program that may change it.
    @Nullable Item itemToChange(Bytes rowKey) {
        Item item = rows.value(rowKey).map(ValueCodec::decode).orElse(null);
        if (!rules.hasDerivedRows()) return item;
        Bytes pendingKey = RowKind.PENDING_CHANGE.forItem(rowKey);
        rows.value(pendingKey)
                .ifPresent(before -> {
                    rows.delete(pendingKey);
                    derive(
                            new ItemChange(
                                    rules,
                                    rowKey,
                                    before.isEmpty() ? null : ValueCodec.decode(before),
                                    item),
                            false);
                });
        return item;
    }

    void write(ItemChange change, boolean isExpiry) {
        if (change.isEmpty()) return;
        for (Mutation write : change.mutations()) {
            if (write instanceof Mutation.Put put) rows.put(put.key(), put.value());
            else rows.delete(write.key());
        }
        if (rules.hasDerivedRows()) derive(change, isExpiry);
    }

    private void derive(ItemChange change, boolean isExpiry) {
        ChangeStream stream = rules.stream();
        if (stream != null)
            StreamProgram.append(
                    this,
                    stream,
                    StreamRecord.of(
                            nextNumber(), rows.time().millis(), change, stream.view(), isExpiry));
        queue(IndexChange.of(change, rules.indexes()));
        ExpiryProgram.track(this, change);
        if (rules.hasLocalIndexes() && change.growth() != 0)
            setNumber(
                    collectionKey(change.rowKey()),
                    collectionBytes(change.rowKey()) + change.growth());
    }

    void queue(IndexChange change) {
        if (change.keys().isEmpty()) return;
        rows.put(
                RowKind.QUEUED_CHANGE.in(prefix).concat(Bytes.ofLong(nextNumber())),
                change.encode());
        hasQueued = true;
    }

    long collectionBytes(Bytes rowKey) {
        return rules.hasLocalIndexes() ? number(collectionKey(rowKey)) : 0;
    }

    private static Bytes collectionKey(Bytes rowKey) {
        return RowKind.COLLECTION_SIZE.forItem(
                rowKey.slice(0, RowKind.PREFIX_BYTES + RowKeys.DIGEST_BYTES));
    }

    /// After a restore or recovery, readers and other slots may know numbers beyond the stored one.
    long lastNumber() {
        return Math.max(
                number(RowKind.SEQUENCE.in(prefix)), HistoryEpoch.firstNumber(rows.epoch()));
    }

    private long nextNumber() {
        long next = lastNumber() + 1;
        setNumber(RowKind.SEQUENCE.in(prefix), next);
        return next;
    }

    /// A missing row is 0.
    long number(Bytes key) {
        return rows.value(key).map(value -> value.longAt(0)).orElse(0L);
    }

    void setNumber(Bytes key, long number) {
        if (number == 0) rows.delete(key);
        else rows.put(key, Bytes.ofLong(number));
    }

    /// The first rows of the range: at most `maxRows`, and none more once they have `maxBytes`.
    List<Row> page(KeyRange range, int maxRows, int maxBytes) {
        List<Row> page = new ArrayList<>();
        long[] bytes = {0};
        rows.scan(
                range,
                row -> {
                    page.add(row);
                    bytes[0] += row.key().length() + row.value().length();
                    return page.size() < maxRows && bytes[0] < maxBytes;
                });
        return page;
    }
}
