package io.capstan.etcd.message;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.etcd.message.Schema.Slot;

/// Reads and writes the records of [Schema] in the wire format of proto3. Unknown fields are
/// skipped, and byte strings are slices of the input.
public final class Protobuf {
    /// Deeper messages are malformed. The most deeply nested valid transaction has 257 levels.
    static final int MAX_DEPTH = 300;

    static final int VARINT = 0;
    static final int DELIMITED = 2;
    private static final int FIXED64 = 1;
    private static final int FIXED32 = 5;

    private final Bytes input;
    private int at;

    private Protobuf(Bytes input) {
        this.input = input;
    }

    /// Throws [MalformedDataException] if the bytes are no such message.
    public static <M extends Record> M decode(Class<M> type, Bytes bytes) {
        return type.cast(new Protobuf(bytes).message(type, bytes.length(), 0));
    }

    public static Bytes encode(Record message) {
        return new ProtobufWriter(64).fields(message).bytes();
    }

    private Object message(Class<?> type, int end, int depth) {
        if (depth > MAX_DEPTH) throw new MalformedDataException("proto: exceeded max depth");
        Schema schema = Schema.of(type);
        var values = schema.blank();
        while (at < end) {
            long tag = varint(end);
            int wireType = (int) tag & 7;
            if ((int) (tag >>> 3) <= 0) throw malformed(type, "illegal tag " + (int) (tag >>> 3));
            Slot slot = schema.numbered(tag >>> 3);
            if (slot == null) {
                skip(type, wireType, end);
            } else if (wireType == (slot.isVarint() ? VARINT : DELIMITED)) {
                schema.set(values, slot, value(slot, end, depth));
            } else if (wireType == DELIMITED && slot.repeated()) {
                for (int last = endOfField(end); at < last; )
                    schema.set(values, slot, value(slot, last, depth));
            } else {
                throw malformed(type, "wrong wireType = " + wireType + " for field " + slot.name());
            }
        }
        return schema.create(values);
    }

    private Object value(Slot slot, int end, int depth) {
        return switch (slot.kind()) {
            case INT64, UINT64 -> varint(end);
            case UINT32 -> (int) varint(end);
            case BOOL -> varint(end) != 0;
            case ENUM -> slot.constant(varint(end));
            case BYTES -> delimited(end);
            case STRING -> delimited(end).utf8();
            case MESSAGE -> message(slot.type(), endOfField(end), depth + 1);
        };
    }

    private void skip(Class<?> type, int wireType, int end) {
        switch (wireType) {
            case VARINT -> varint(end);
            case DELIMITED -> at = endOfField(end);
            case FIXED64 -> at += Long.BYTES;
            case FIXED32 -> at += Integer.BYTES;
            default -> throw malformed(type, "illegal wireType " + wireType);
        }
        if (at > end) throw truncated();
    }

    private Bytes delimited(int end) {
        int last = endOfField(end);
        Bytes value = input.slice(at, last);
        at = last;
        return value;
    }

    private int endOfField(int end) {
        long length = varint(end);
        if (length < 0 || length > end - at) throw truncated();
        return at + (int) length;
    }

    private long varint(int end) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            if (at >= end) throw truncated();
            byte next = input.at(at++);
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) return value;
        }
        throw new MalformedDataException("proto: integer overflow");
    }

    private static MalformedDataException truncated() {
        return new MalformedDataException("unexpected EOF");
    }

    private static MalformedDataException malformed(Class<?> type, String problem) {
        return new MalformedDataException("proto: " + type.getSimpleName() + ": " + problem);
    }
}
