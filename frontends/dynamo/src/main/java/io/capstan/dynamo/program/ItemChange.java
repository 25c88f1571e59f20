package io.capstan.dynamo.program;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.RowKind;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An item before and after a write, and what follows from that for the indexes. Null is no item.
public record ItemChange(
        WriteRules rules, Bytes rowKey, @Nullable Item before, @Nullable Item after) {
    private static final int WRITE_UNIT_BYTES = 1024;

    /// What an index entry counts besides its attributes, in an item collection.
    private static final int ENTRY_OVERHEAD_BYTES = 100;

    /// The entry of an item in an index.
    record Entry(Bytes key, Item projected) {}

    public boolean isEmpty() {
        return Objects.equals(before, after);
    }

    @Nullable Entry entry(SecondaryIndex index, @Nullable Item item) {
        if (item == null || !index.key().fits(item)) return null;
        return new Entry(
                RowKeys.entry(rules, index, item, rowKey), index.project(item, rules.key()));
    }

    /// The writes that must take effect together: of the item and of its entries in local indexes.
    public List<Mutation> mutations() {
        List<Mutation> writes = new ArrayList<>();
        writes.add(
                after == null
                        ? new Mutation.Delete(rowKey)
                        : new Mutation.Put(rowKey, ValueCodec.encode(after)));
        for (SecondaryIndex index : rules.indexes()) {
            if (index.isGlobal()) continue;
            Entry old = entry(index, before);
            Entry now = entry(index, after);
            if (haveSameKey(old, now)) continue;
            if (old != null) writes.add(new Mutation.Delete(old.key()));
            if (now != null) writes.add(new Mutation.Put(now.key(), rowKey));
        }
        return writes;
    }

    static boolean haveSameKey(@Nullable Entry old, @Nullable Entry now) {
        return old != null && now != null && old.key().equals(now.key());
    }

    /// The write capacity units by index id, with 0 for the table. Indexes that do not change are
    /// left out.
    public SortedMap<Integer, Integer> units() {
        SortedMap<Integer, Integer> units = new TreeMap<>();
        units.put(0, Math.max(1, Math.max(units(before), units(after))));
        for (SecondaryIndex index : rules.indexes()) {
            Entry old = entry(index, before);
            Entry now = entry(index, after);
            if (Objects.equals(old, now)) continue;
            int removed = old == null ? 0 : units(old.projected());
            int added = now == null ? 0 : units(now.projected());
            units.put(
                    index.id(), haveSameKey(old, now) ? Math.max(removed, added) : removed + added);
        }
        return units;
    }

    private static int units(@Nullable Item item) {
        return item == null ? 0 : Math.ceilDiv(item.itemSize(), WRITE_UNIT_BYTES);
    }

    /// By how many bytes the item's collection grows.
    long growth() {
        return collectionBytes(after) - collectionBytes(before);
    }

    private long collectionBytes(@Nullable Item item) {
        if (item == null) return 0;
        long bytes = item.itemSize();
        for (SecondaryIndex index : rules.indexes())
            if (!index.isGlobal() && index.key().fits(item))
                bytes += ENTRY_OVERHEAD_BYTES + index.project(item, rules.key()).itemSize();
        return bytes;
    }

    /// What a transaction writes in place of the derived rows, because it cannot number its change
    /// without conflicting with the whole slot.
    public Mutation pendingRow() {
        return new Mutation.Put(
                RowKind.PENDING_CHANGE.forItem(rowKey),
                before == null ? Bytes.EMPTY : ValueCodec.encode(before));
    }
}
