package io.capstan.dynamo.program;

import io.capstan.core.Bytes;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.table.ChangeStream;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.RowKind;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;

/// Stores and reads the records of a slot's stream. Their rows expire; a record that is too large
/// for one row continues in the next.
public final class StreamProgram {
    /// No further record is read once a page has so many bytes.
    private static final int PAGE_BYTES = 1 << 20;

    private StreamProgram() {}

    /// Consecutive records.
    ///
    /// @param lastNumber the last number that the slot has given to any change
    /// @param isOpen the slot still adds to this stream
    /// @param epochMillis when the slot was last restored or recovered; 0 if never
    public record Page(
            List<StreamRecord> records, long lastNumber, boolean isOpen, long epochMillis) {}

    static void append(Slot slot, ChangeStream stream, StreamRecord record) {
        Bytes key = prefix(slot, stream.createdMillis()).concat(Bytes.ofLong(record.number()));
        Bytes bytes = record.encode();
        for (int at = 0;
                at < bytes.length();
                at += RequestLimits.MAX_VALUE_BYTES, key = RowKeys.after(key))
            slot.rows.put(
                    key,
                    bytes.slice(at, Math.min(bytes.length(), at + RequestLimits.MAX_VALUE_BYTES)),
                    new Expiry.After(ChangeStream.RETENTION));
    }

    private static Bytes prefix(Slot slot, long stream) {
        return RowKind.STREAM_RECORD.in(slot.prefix).concat(Bytes.ofLong(stream));
    }

    /// At most `limit` records, from the number `from` on.
    public static SlotCall<Page> call(
            WriteRules rules, Bytes slot, ChangeStream stream, long from, int limit) {
        return SlotCall.query(
                DynamoPrograms.READ_STREAM,
                slot,
                SlotCall.arguments(rules).varint(stream.createdMillis()).varint(from).varint(limit),
                in ->
                        new Page(
                                ValueCodec.readList(in, _ -> StreamRecord.decode(in.bytes())),
                                in.varint(),
                                in.bool(),
                                in.remaining() > 0 ? in.varint() : 0));
    }

    static void read(Slot slot, WireReader in, WireWriter out) {
        long stream = in.varint();
        Bytes prefix = prefix(slot, stream);
        KeyRange range = new KeyRange(prefix.concat(Bytes.ofLong(in.varint())), prefix.prefixEnd());
        int limit = in.varintAsInt();
        List<Bytes> records = new ArrayList<>();
        long[] bytes = {0};
        slot.rows.scan(
                range,
                row -> {
                    boolean continues = row.key().length() > prefix.length() + Long.BYTES;
                    if (!continues && (records.size() >= limit || bytes[0] >= PAGE_BYTES))
                        return false;
                    records.add(continues ? records.removeLast().concat(row.value()) : row.value());
                    bytes[0] += row.value().length();
                    return true;
                });
        ChangeStream current = slot.rules.stream();
        ValueCodec.writeList(out, records, WireWriter::bytes)
                .varint(slot.lastNumber())
                .bool(current != null && current.createdMillis() == stream);
        long epochMillis = slot.rows.epoch().millis();
        if (epochMillis > 0) out.varint(epochMillis);
    }
}
