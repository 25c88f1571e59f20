package io.capstan.etcd.message;

import io.capstan.core.Bytes;
import io.capstan.etcd.message.Schema.Slot;
import java.util.Arrays;
import java.util.List;

/// Writes protobuf. Encoded fields can be appended as they are, so an event is encoded once for all
/// its watchers, and an answer of the keyspace gets its header without being decoded.
public final class ProtobufWriter {
    private byte[] buffer;
    private int size;

    public ProtobufWriter(int capacity) {
        buffer = new byte[capacity];
    }

    public int size() {
        return size;
    }

    public Bytes bytes() {
        return Bytes.wrap(buffer, 0, size);
    }

    public ProtobufWriter raw(Bytes encoded) {
        reserve(encoded.length());
        encoded.copyTo(buffer, size);
        size += encoded.length();
        return this;
    }

    /// Writes the field unless it is zero.
    public ProtobufWriter number(int field, long value) {
        return value == 0 ? this : tag(field, Protobuf.VARINT).varint(value);
    }

    public ProtobufWriter delimited(int field, Bytes value) {
        return tag(field, Protobuf.DELIMITED).varint(value.length()).raw(value);
    }

    public ProtobufWriter message(int field, Record message) {
        int start = tag(field, Protobuf.DELIMITED).varint(0).size;
        int length = fields(message).size - start;
        int more = varintBytes(length) - 1;
        reserve(more);
        if (more > 0) System.arraycopy(buffer, start, buffer, start + more, length);
        size = start - 1;
        varint(length);
        size += length;
        return this;
    }

    public ProtobufWriter fields(Record message) {
        Schema schema = Schema.of(message.getClass());
        for (Slot slot : schema.slots()) {
            Object value = slot.of(message);
            if (value == null) continue;
            if (slot.repeated()) for (Object each : (List<?>) value) field(slot, each);
            else if (!schema.isAbsent(slot, value)) field(slot, value);
        }
        return this;
    }

    @SuppressWarnings("EnumOrdinal") // the constants are in the order of their numbers
    private void field(Slot slot, Object value) {
        int field = slot.number();
        switch (slot.kind()) {
            case INT64, UINT64 -> tag(field, Protobuf.VARINT).varint((Long) value);
            case UINT32 -> number(field, Integer.toUnsignedLong((Integer) value));
            case BOOL -> tag(field, Protobuf.VARINT).varint((Boolean) value ? 1 : 0);
            case ENUM -> tag(field, Protobuf.VARINT).varint(((Enum<?>) value).ordinal());
            case BYTES -> delimited(field, (Bytes) value);
            case STRING -> delimited(field, Bytes.utf8((String) value));
            case MESSAGE -> message(field, (Record) value);
        }
    }

    private ProtobufWriter tag(int field, int wireType) {
        return varint((long) field << 3 | wireType);
    }

    private ProtobufWriter varint(long value) {
        reserve(varintBytes(value));
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) buffer[size++] = (byte) (rest | 0x80);
        buffer[size++] = (byte) rest;
        return this;
    }

    private static int varintBytes(long value) {
        return (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + 6) / 7;
    }

    private void reserve(int more) {
        if (more > buffer.length - size)
            buffer = Arrays.copyOf(buffer, Math.max(2 * buffer.length, size + more + 32));
    }
}
