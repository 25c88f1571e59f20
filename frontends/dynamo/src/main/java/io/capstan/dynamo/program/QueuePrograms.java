package io.capstan.dynamo.program;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.table.RowKind;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ValueCodec;
import io.capstan.kernel.program.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Carries a slot's changes to the slots that hold their entries in global indexes.
///
/// A gateway reads the queue from its beginning, applies that page, and only then trims it. A
/// target remembers the last number that it applied from each source. So every change is applied
/// once and in order, however many gateways do this at a time.
public final class QueuePrograms {
    /// The most changes, and bytes of them, in one page.
    private static final int PAGE_ROWS = 512;

    private static final int PAGE_BYTES = 1 << 20;

    private QueuePrograms() {}

    public record Queued(long number, Bytes change) {}

    /// The beginning of the queue.
    ///
    /// @param isComplete the queue has no further changes
    /// @param hasPending transactions have left changes without a number
    public record Page(List<Queued> changes, boolean isComplete, boolean hasPending) {}

    public static SlotCall<Page> read(WriteRules rules, Bytes slot) {
        return SlotCall.query(
                DynamoPrograms.READ_QUEUE,
                slot,
                SlotCall.arguments(rules),
                in -> new Page(readChanges(in), in.bool(), in.bool()));
    }

    static void read(Slot slot, WireWriter out) {
        long delivered = slot.number(RowKind.DELIVERED.in(slot.prefix));
        List<Queued> page =
                slot.page(after(slot, delivered), slot.rows.scaled(PAGE_ROWS), PAGE_BYTES).stream()
                        .map(row -> new Queued(row.key().longAt(RowKind.PREFIX_BYTES), row.value()))
                        .toList();
        writeChanges(out, page)
                .bool(
                        page.isEmpty()
                                || slot.page(after(slot, page.getLast().number()), 1, 1).isEmpty());
        out.bool(RulePrograms.hasPending(slot));
    }

    /// A scan begins behind the delivered changes, so that it need not pass their deleted rows.
    private static KeyRange after(Slot slot, long number) {
        KeyRange queue = RowKind.QUEUED_CHANGE.range(slot.prefix);
        return new KeyRange(queue.from().concat(Bytes.ofLong(number + 1)), queue.until());
    }

    /// One call for each slot that has an entry of these changes.
    public static List<SlotCall<Boolean>> apply(
            WriteRules rules, Bytes source, List<Queued> changes) {
        SortedMap<Bytes, List<Queued>> byTarget = new TreeMap<>();
        for (Queued each : changes)
            IndexChange.decode(each.change()).keys().stream()
                    .map(Partitions::prefixOf)
                    .distinct()
                    .forEach(target ->
                            byTarget.computeIfAbsent(target, _ -> new ArrayList<>()).add(each));
        return byTarget.entrySet().stream()
                .map(target ->
                        SlotCall.command(
                                DynamoPrograms.APPLY_CHANGES,
                                target.getKey(),
                                writeChanges(
                                        SlotCall.arguments(rules).bytes(source), target.getValue()),
                                _ -> true))
                .toList();
    }

    static void apply(Slot slot, WireReader in) {
        Bytes appliedKey = RowKind.APPLIED.in(slot.prefix).concat(in.bytes());
        long applied = slot.number(appliedKey);
        for (Queued each : readChanges(in)) {
            if (each.number() <= applied) continue;
            IndexChange.decode(each.change()).applyTo(slot);
            slot.setNumber(appliedKey, each.number());
        }
    }

    /// Whether the arguments of [#apply] add no entry to an index.
    static boolean onlyDeletes(WireReader in) {
        Bytes _ = in.bytes();
        return readChanges(in).stream()
                .allMatch(each -> IndexChange.decode(each.change()).put().isEmpty());
    }

    public static SlotCall<Boolean> trim(WriteRules rules, Bytes slot, long delivered) {
        return SlotCall.command(
                DynamoPrograms.TRIM_QUEUE,
                slot,
                SlotCall.arguments(rules).varint(delivered),
                _ -> true);
    }

    static void trim(Slot slot, WireReader in) {
        Bytes deliveredKey = RowKind.DELIVERED.in(slot.prefix);
        long before = slot.number(deliveredKey);
        long delivered = in.varint();
        if (delivered <= before) return;
        slot.rows.deleteRange(
                new KeyRange(after(slot, before).from(), after(slot, delivered).from()));
        slot.setNumber(deliveredKey, delivered);
    }

    private static WireWriter writeChanges(WireWriter out, List<Queued> changes) {
        return ValueCodec.writeList(
                out, changes, (_, each) -> out.varint(each.number()).bytes(each.change()));
    }

    private static List<Queued> readChanges(WireReader in) {
        return ValueCodec.readList(in, _ -> new Queued(in.varint(), in.bytes()));
    }
}
