package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonText;
import io.capstan.sql.type.time.DateTimes;
import io.capstan.sql.type.time.Interval;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Values in the binary format of PostgreSQL's wire protocol and of `COPY ... BINARY`.
public final class BinaryFormat {
    private static final int JSONB_VERSION = 1;
    private static final int NULL_LENGTH = -1;

    private BinaryFormat() {}

    public static Bytes encode(SqlType type, Object value, TypeContext context) {
        if (value instanceof Bytes bytes && type.kind() == TypeKind.BYTEA) return bytes;
        return write(new WireWriter(16), type, value, context).take();
    }

    /// Reads a value and fits it to the type's modifiers as an assignment does.
    public static Object decode(SqlType type, Bytes bytes, TypeContext context) {
        try {
            var in = new WireReader(bytes);
            Object value = read(in, type, context);
            if (in.remaining() > 0)
                throw invalid("incorrect binary data format for type " + type.displayName());
            return Domains.check(type, Typmods.apply(type, value, false), context);
        } catch (MalformedDataException _) {
            throw new SqlException(
                    SqlState.PROTOCOL_VIOLATION, "insufficient data left in message");
        }
    }

    private static WireWriter write(
            WireWriter out, SqlType type, Object value, TypeContext context) {
        if (type.isArray()) return writeArray(out, type.element(), (ArrayValue) value, context);
        return switch (type.kind()) {
            case BOOL -> out.bool((Boolean) value);
            case INT2 -> writeShort(out, ((Long) value).intValue());
            case INT4,
                    OID,
                    XID,
                    REGCLASS,
                    REGTYPE,
                    REGPROC,
                    REGPROCEDURE,
                    REGOPER,
                    REGOPERATOR,
                    REGNAMESPACE,
                    REGCONFIG,
                    REGDICTIONARY,
                    REGROLE ->
                    out.i32(((Long) value).intValue());
            case INT8, TIME, TIMESTAMP, TIMESTAMPTZ -> out.i64((Long) value);
            case DATE -> out.i32(Math.clamp((Long) value, Integer.MIN_VALUE, Integer.MAX_VALUE));
            case NUMERIC -> BinaryNumeric.write(out, (Number) value);
            case FLOAT4 -> out.i32(Float.floatToIntBits((Float) value));
            case FLOAT8 -> out.i64(Double.doubleToLongBits((Double) value));
            case TEXT,
                    CITEXT,
                    VARCHAR,
                    BPCHAR,
                    NAME,
                    JSON,
                    PG_NODE_TREE,
                    ACLITEM,
                    REFCURSOR,
                    VOID,
                    TRIGGER,
                    UNKNOWN ->
                    out.raw(Bytes.utf8((String) value));
            case CHAR -> out.u8(SingleBytes.toByte((String) value) & 0xff);
            case TID -> out.raw(Tids.toBinary((Bytes) value, context));
            case BYTEA -> out.raw((Bytes) value);
            case INTERVAL -> writeInterval(out, (Interval) value);
            case UUID ->
                    out.i64(((UUID) value).getMostSignificantBits())
                            .i64(((UUID) value).getLeastSignificantBits());
            case JSONB -> out.u8(JSONB_VERSION).raw(Bytes.utf8(JsonText.format((Json) value)));
            case INT2VECTOR, OIDVECTOR ->
                    writeArray(out, type.element(), (ArrayValue) value, context);
            case RECORD -> writeRecord(out, (RecordValue) value, context);
            case ENUM -> out.raw(Bytes.utf8(TextFormat.format(type, value, context)));
            case ARRAY_DOMAIN -> write(out, type.base(), value, context);
            default -> TypeHandlers.send(out, type, value, context);
        };
    }

    private static Object read(WireReader in, SqlType type, TypeContext context) {
        if (type.isArray()) return readArray(in, type.element(), context);
        return switch (type.kind()) {
            case BOOL -> in.u8() != 0;
            case INT2 -> (long) (short) readUnsignedShort(in);
            case INT4 -> (long) in.i32();
            case INT8 -> in.i64();
            case OID,
                    XID,
                    REGCLASS,
                    REGTYPE,
                    REGPROC,
                    REGPROCEDURE,
                    REGOPER,
                    REGOPERATOR,
                    REGNAMESPACE,
                    REGCONFIG,
                    REGDICTIONARY,
                    REGROLE ->
                    Integer.toUnsignedLong(in.i32());
            case DATE -> toDate(in.i32());
            case TIME -> DateTimes.checkTime(in.i64());
            case TIMESTAMP, TIMESTAMPTZ -> toTimestamp(in.i64());
            case NUMERIC -> BinaryNumeric.read(in);
            case FLOAT4 -> Float.intBitsToFloat(in.i32());
            case FLOAT8 -> Double.longBitsToDouble(in.i64());
            case TEXT,
                    CITEXT,
                    VARCHAR,
                    BPCHAR,
                    NAME,
                    JSON,
                    JSONB,
                    PG_NODE_TREE,
                    ACLITEM,
                    REFCURSOR,
                    VOID,
                    TRIGGER,
                    UNKNOWN ->
                    readText(in, type, context);
            case CHAR -> SingleBytes.of((byte) in.u8());
            case TID -> Tids.fromBinary(in, context);
            case BYTEA -> readBytes(in);
            case INTERVAL -> readInterval(in);
            case UUID -> new UUID(in.i64(), in.i64());
            case INT2VECTOR, OIDVECTOR -> readArray(in, type.element(), context);
            case RECORD -> CompositeValues.read(in, type, context);
            case ENUM -> readText(in, type, context);
            case ARRAY_DOMAIN -> read(in, type.base(), context);
            default -> type.kind().handler().receive(in, type, context);
        };
    }

    private static Object readText(WireReader in, SqlType type, TypeContext context) {
        if (type.is(SqlType.JSONB) && in.u8() != JSONB_VERSION)
            throw invalid("unsupported jsonb version number");
        return TextFormat.parseUnfitted(type, Utf8.decode(in.raw(in.remaining())), context);
    }

    /// Copies the bytes, because the connection may reuse its buffer.
    private static Bytes readBytes(WireReader in) {
        ValueLimits.checkLength(in.remaining());
        return Bytes.wrap(in.raw(in.remaining()).toArray());
    }

    private static long toDate(int days) {
        if (days == Integer.MAX_VALUE) return DateTimes.INFINITY;
        return days == Integer.MIN_VALUE ? DateTimes.MINUS_INFINITY : DateTimes.checkDate(days);
    }

    private static long toTimestamp(long micros) {
        return DateTimes.isFinite(micros) ? DateTimes.checkTimestamp(micros) : micros;
    }

    private static WireWriter writeInterval(WireWriter out, Interval interval) {
        return out.i64(interval.micros()).i32(interval.days()).i32(interval.months());
    }

    private static Interval readInterval(WireReader in) {
        long micros = in.i64();
        int days = in.i32();
        return new Interval(in.i32(), days, micros);
    }

    private static WireWriter writeArray(
            WireWriter out, SqlType element, ArrayValue array, TypeContext context) {
        boolean hasNulls = array.elements().stream().anyMatch(Objects::isNull);
        out.i32(array.dimensions().size()).i32(hasNulls ? 1 : 0).i32(element.oid());
        for (ArrayValue.Dimension dimension : array.dimensions())
            out.i32(dimension.length()).i32(dimension.lower());
        for (Object value : array.elements()) writeWithLength(out, element, value, context);
        return out;
    }

    private static ArrayValue readArray(WireReader in, SqlType element, TypeContext context) {
        List<ArrayValue.Dimension> dimensions = readArrayHeader(in, element);
        var encoded = new ArrayList<@Nullable Object>();
        for (int left = ArrayValue.elementCount(dimensions); left > 0; left--) {
            int length = in.i32();
            if (length < NULL_LENGTH || length > in.remaining())
                throw invalid("insufficient data left in message");
            encoded.add(length == NULL_LENGTH ? null : in.raw(length));
        }
        return new ArrayValue(dimensions, encoded)
                .map(bytes -> {
                    context.checkInterrupt();
                    return decode(element, (Bytes) bytes, context);
                });
    }

    private static List<ArrayValue.Dimension> readArrayHeader(WireReader in, SqlType element) {
        int count = in.i32();
        if (count < 0) throw invalid("invalid number of dimensions: " + count);
        ValueLimits.checkDimensions(count);
        if ((in.i32() & ~1) != 0) throw invalid("invalid array flags");
        int oid = in.i32();
        if (oid != element.oid())
            throw new SqlException(
                    SqlState.DATATYPE_MISMATCH,
                    "binary data has array element type "
                            + oid
                            + " instead of expected "
                            + element.oid());
        var dimensions = new ArrayList<ArrayValue.Dimension>();
        for (int i = 0; i < count; i++) {
            int length = in.i32();
            dimensions.add(new ArrayValue.Dimension(in.i32(), length));
        }
        return dimensions;
    }

    private static WireWriter writeRecord(WireWriter out, RecordValue row, TypeContext context) {
        out.i32(row.fields().size());
        for (int i = 0; i < row.fields().size(); i++) {
            SqlType type = row.fields().get(i).type();
            writeWithLength(out.i32(type.oid()), type, row.values().get(i), context);
        }
        return out;
    }

    private static void writeWithLength(
            WireWriter out, SqlType type, @Nullable Object value, TypeContext context) {
        int start = out.i32(NULL_LENGTH).size();
        if (value != null)
            out.patchI32(start - Integer.BYTES, write(out, type, value, context).size() - start);
    }

    static WireWriter writeShort(WireWriter out, int value) {
        return out.u8((value >> 8) & 0xff).u8(value & 0xff);
    }

    static int readUnsignedShort(WireReader in) {
        return (in.u8() << 8) | in.u8();
    }

    static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_BINARY_REPRESENTATION, message);
    }
}
