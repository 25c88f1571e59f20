package io.capstan.dynamo.program;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireReader;
import io.capstan.dynamo.table.RowKind;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import io.capstan.kernel.program.Deadline;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Deletes the items whose time to live has passed, as any other write does, so indexes and streams
/// follow.
///
/// A slot lists its items by their time, and has one deadline, which is never later than the first
/// of them needs.
final class ExpiryProgram {
    /// As in DynamoDB, an item with an older time stays, since the attribute probably means
    /// something else.
    private static final Duration MAX_AGE = Duration.ofDays(5 * 365);

    /// Later times, such as one in milliseconds by mistake, are not listed.
    private static final BigDecimal MAX_SECONDS = BigDecimal.valueOf(100_000_000_000L);

    /// The most items that one entry deletes. The next entry follows at once.
    private static final int BATCH_ROWS = 16;

    private static final Bytes DEADLINE_NAME = Bytes.utf8("expiry");

    private ExpiryProgram() {}

    static void track(Slot slot, ItemChange change) {
        long before = seconds(slot, change.before());
        long after = seconds(slot, change.after());
        if (before == after) return;
        if (before > 0) slot.rows.delete(listed(slot, before, change.rowKey()));
        if (after == 0) return;
        slot.rows.put(listed(slot, after, change.rowKey()), Bytes.EMPTY);
        boolean isCovered =
                slot.rows
                        .value(Deadline.key(slot.prefix, DEADLINE_NAME))
                        .flatMap(Deadline::decode)
                        .filter(set -> set.atMillis() <= dueMillis(after))
                        .isPresent();
        if (!isCovered) schedule(slot, after);
    }

    /// 0 if the item does not expire.
    private static long seconds(Slot slot, @Nullable Item item) {
        if (item == null
                || !(item.get(slot.rules.expiryAttribute())
                        instanceof Value.Decimal(BigDecimal time))) return 0;
        return time.signum() <= 0 || time.compareTo(MAX_SECONDS) > 0 ? 0 : time.longValue();
    }

    private static long dueMillis(long seconds) {
        return (seconds + 1) * 1000;
    }

    private static Bytes listed(Slot slot, long seconds, Bytes rowKey) {
        return listedFrom(slot, seconds)
                .concat(rowKey.slice(RowKind.PREFIX_BYTES, rowKey.length()));
    }

    private static Bytes listedFrom(Slot slot, long seconds) {
        return RowKind.EXPIRY.in(slot.prefix).concat(Bytes.ofLong(seconds));
    }

    private static void schedule(Slot slot, long seconds) {
        Bytes arguments = SlotCall.arguments(slot.rules).varint(seconds).take();
        slot.rows.put(
                Deadline.key(slot.prefix, DEADLINE_NAME),
                new Deadline(dueMillis(seconds), 0, DynamoPrograms.EXPIRE, arguments).encode());
    }

    /// The argument is the time of the first listed item, or an earlier one.
    static void expire(Slot slot, WireReader in) {
        long first = in.varint();
        long now = slot.rows.time().millis();
        for (Row row : listed(slot, first, slot.rows.scaled(BATCH_ROWS))) {
            long seconds = row.key().longAt(RowKind.PREFIX_BYTES);
            if (dueMillis(seconds) > now) break;
            Bytes rowKey =
                    RowKind.ITEM
                            .in(slot.prefix)
                            .concat(
                                    row.key()
                                            .slice(
                                                    RowKind.PREFIX_BYTES + Long.BYTES,
                                                    row.key().length()));
            Item item = slot.itemToChange(rowKey);
            slot.rows.delete(row.key());
            if (seconds(slot, item) == seconds && now - dueMillis(seconds) < MAX_AGE.toMillis())
                slot.write(new ItemChange(slot.rules, rowKey, item, null), true);
        }
        // Numbering a pending change may have listed an item before `first`, and set the deadline
        // for it.
        long from =
                slot.rows
                        .value(Deadline.key(slot.prefix, DEADLINE_NAME))
                        .flatMap(Deadline::decode)
                        .map(set -> Math.min(first, set.atMillis() / 1000 - 1))
                        .orElse(first);
        for (Row next : listed(slot, from, 1))
            schedule(slot, next.key().longAt(RowKind.PREFIX_BYTES));
    }

    private static List<Row> listed(Slot slot, long fromSeconds, int maxRows) {
        return slot.page(
                new KeyRange(
                        listedFrom(slot, fromSeconds), RowKind.EXPIRY.range(slot.prefix).until()),
                maxRows,
                Integer.MAX_VALUE);
    }
}
