package io.capstan.dynamo.program;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import io.capstan.dynamo.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// What one change of an item means for the global indexes. It holds the item once, however many
/// entries it writes.
record IndexChange(List<Bytes> deleted, List<Put> put, Item item) {
    private static final int VERSION = 1;

    /// `attributes` is empty for all.
    record Put(Bytes key, List<String> attributes) {}

    static IndexChange of(ItemChange change, List<SecondaryIndex> indexes) {
        List<Bytes> deleted = new ArrayList<>();
        List<Put> put = new ArrayList<>();
        SortedMap<String, Value> needed = new TreeMap<>();
        for (SecondaryIndex index : indexes) {
            if (!index.isGlobal()) continue;
            ItemChange.Entry old = change.entry(index, change.before());
            ItemChange.Entry now = change.entry(index, change.after());
            if (old != null && !ItemChange.haveSameKey(old, now)) deleted.add(old.key());
            if (now == null || now.equals(old)) continue;
            put.add(new Put(now.key(), index.projectedNames(change.rules().key())));
            needed.putAll(now.projected().attributes());
        }
        return new IndexChange(deleted, put, new Item(needed));
    }

    List<Bytes> keys() {
        return Stream.concat(deleted.stream(), put.stream().map(Put::key)).toList();
    }

    /// Writes the entries that belong to this slot. A slot that does not know an index yet gets its
    /// entries when that is filled.
    void applyTo(Slot slot) {
        Predicate<Bytes> isHere =
                key ->
                        key.startsWith(slot.prefix)
                                && slot.rules.index(RowKeys.indexIdOf(key)).isPresent();
        deleted.stream().filter(isHere).forEach(slot.rows::delete);
        for (Put each : put)
            if (isHere.test(each.key()))
                slot.rows.put(
                        each.key(),
                        ValueCodec.encode(
                                each.attributes().isEmpty() ? item : item.only(each.attributes())));
    }

    Bytes encode() {
        WireWriter out =
                ValueCodec.writeList(new WireWriter().u8(VERSION), deleted, WireWriter::bytes);
        ValueCodec.writeList(
                out,
                put,
                (_, each) ->
                        ValueCodec.writeList(
                                out.bytes(each.key()), each.attributes(), WireWriter::text));
        return ValueCodec.writeItem(out, item).take();
    }

    static IndexChange decode(Bytes bytes) {
        WireReader in = ValueCodec.versioned(bytes, VERSION);
        return new IndexChange(
                ValueCodec.readList(in, WireReader::bytes),
                ValueCodec.readList(
                        in, _ -> new Put(in.bytes(), ValueCodec.readList(in, WireReader::text))),
                ValueCodec.readItem(in));
    }
}
