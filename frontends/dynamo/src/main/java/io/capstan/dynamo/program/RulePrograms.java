package io.capstan.dynamo.program;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.RowKind;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.kernel.program.Partitions;
import io.capstan.kernel.program.ProgramRows;
import java.util.List;

/// Gives a slot the rules of its table, and makes its existing items follow new ones.
public final class RulePrograms {
    /// The most items, and bytes of them, that one entry fills in. Further entries continue.
    private static final int FILL_ROWS = 256;

    private static final int FILL_BYTES = 512 << 10;

    private RulePrograms() {}

    /// The result tells whether the slot has the rules now; if not, call again. There is none if
    /// the slot belongs to another incarnation.
    public static SlotCall<Boolean> install(WriteRules rules, Bytes slot) {
        return SlotCall.command(
                DynamoPrograms.INSTALL,
                slot,
                SlotCall.arguments(rules).bytes(rules.encode()),
                WireReader::bool);
    }

    /// Pending changes are numbered first, since they belong to the old rules.
    static Bytes install(Bytes arguments, ProgramRows rows) {
        WireReader in = SlotCall.opened(arguments);
        Bytes prefix = Partitions.prefixOf(rows.keys().from());
        Slot slot = Slot.open(rows, prefix, in.i64());
        Bytes rules = in.bytes();
        if (slot == null && rows.get(RowKind.RULES.in(prefix)).isPresent()) return Bytes.EMPTY;
        if (slot != null && slot.rules.revision() >= WriteRules.decode(rules).revision())
            return SlotCall.output().bool(true).take();
        boolean isBlocked =
                slot != null && WriteProgram.numberSomePending(slot) && hasPending(slot);
        if (!isBlocked) rows.put(RowKind.RULES.in(prefix), rules);
        return SlotCall.output().bool(!isBlocked).take();
    }

    static boolean hasPending(Slot slot) {
        return !slot.page(RowKind.PENDING_CHANGE.range(slot.prefix), 1, 1).isEmpty();
    }

    /// Makes the slot refuse all further calls, also of gateways that have not heard that the table
    /// was deleted.
    public static SlotCall<Boolean> retire(WriteRules rules, Bytes slot) {
        return SlotCall.command(DynamoPrograms.RETIRE, slot, SlotCall.arguments(rules), _ -> true);
    }

    static void retire(Slot slot) {
        WriteRules ofNobody =
                new WriteRules(0, 0, slot.rules.slots(), slot.rules.key(), List.of(), null, "");
        slot.rows.put(RowKind.RULES.in(slot.prefix), ofNobody.encode());
    }

    /// Queues the next items for an index, and notes when they expire. The result tells whether all
    /// have been visited for this revision.
    public static SlotCall<Boolean> fill(WriteRules rules, Bytes slot, long revision, int indexId) {
        return SlotCall.command(
                DynamoPrograms.FILL,
                slot,
                SlotCall.arguments(rules).i64(revision).varint(indexId),
                WireReader::bool);
    }

    /// The position is the revision, then the key at which to go on.
    static void fill(Slot slot, WireReader in, WireWriter out) {
        long revision = in.i64();
        List<SecondaryIndex> indexes = slot.rules.index(in.varintAsInt()).stream().toList();
        KeyRange items = RowKind.ITEM.range(slot.prefix);
        Bytes positionKey = RowKind.FILL_POSITION.in(slot.prefix);
        Bytes position =
                slot.rows
                        .value(positionKey)
                        .filter(stored -> stored.longAt(0) >= revision)
                        .orElse(Bytes.ofLong(revision).concat(items.from()));
        if (position.longAt(0) > revision) {
            out.bool(true);
            return;
        }
        List<Row> page =
                slot.page(
                        new KeyRange(position.slice(Long.BYTES, position.length()), items.until()),
                        slot.rows.scaled(FILL_ROWS),
                        FILL_BYTES);
        for (Row row : page) {
            ItemChange arrival =
                    new ItemChange(slot.rules, row.key(), null, slot.itemToChange(row.key()));
            slot.queue(IndexChange.of(arrival, indexes));
            ExpiryProgram.track(slot, arrival);
        }
        if (!page.isEmpty())
            slot.rows.put(
                    positionKey,
                    Bytes.ofLong(revision).concat(RowKeys.after(page.getLast().key())));
        out.bool(page.isEmpty());
    }
}
