package io.capstan.sql.spill;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.expression.RowMarkers;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeCodec;
import io.capstan.sql.type.TypeHandlers;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonParser;
import io.capstan.sql.type.json.JsonText;
import io.capstan.sql.type.time.Interval;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Encodes values without knowing their types, for the temporary file of one statement and for the
/// partial aggregates that shards return. So add kinds only at the end. Decoding gives the same
/// value, down to the scale of a number and the sign of a zero.
public final class RowEncoding {
    private enum Kind {
        NULL,
        SHORT_INTEGER,
        LONG,
        BOOLEAN,
        TEXT,
        SHORT_DECIMAL,
        LONG_DECIMAL,
        DOUBLE,
        FLOAT,
        BYTES,
        INTERVAL,
        UUID,
        JSON,
        ARRAY,
        RECORD,
        MARKER,
        HANDLED,
        LARGE
    }

    private static final Kind[] KINDS = Kind.values();

    /// The types of records stay in memory. A statement has few of them.
    private final List<List<SqlType.Field>> recordTypes = new ArrayList<>();

    /// So do references to chunks, which are far smaller than their values.
    private final List<LargeValue> largeValues = new ArrayList<>();

    private final Map<LargeValue, Integer> largeNumbers = new LinkedHashMap<>();

    /// The last value comes first, so that [#read] finds a key that was appended to the row.
    public void writeRow(WireWriter out, @Nullable Object[] row) {
        for (int i = row.length - 1; i >= 0; i--) write(out, row[i]);
    }

    public @Nullable Object[] readRow(WireReader in, int width) {
        @Nullable Object[] row = new @Nullable Object[width];
        for (int i = width - 1; i >= 0; i--) row[i] = read(in);
        return row;
    }

    private void write(WireWriter out, @Nullable Object value) {
        switch (value) {
            case null -> begin(out, Kind.NULL);
            case Long number when number.intValue() == number.longValue() ->
                    begin(out, Kind.SHORT_INTEGER).varint(zigzag(number));
            case Long number -> begin(out, Kind.LONG).i64(number);
            case Boolean truth -> begin(out, Kind.BOOLEAN).bool(truth);
            case String text -> begin(out, Kind.TEXT).bytes(Bytes.utf8(text));
            case BigDecimal number -> writeDecimal(out, number.unscaledValue(), number.scale());
            case Double number -> begin(out, Kind.DOUBLE).i64(Double.doubleToLongBits(number));
            case Float number -> begin(out, Kind.FLOAT).i32(Float.floatToIntBits(number));
            case Bytes bytes -> begin(out, Kind.BYTES).bytes(bytes);
            case Interval(int months, int days, long micros) ->
                    begin(out, Kind.INTERVAL).i32(months).i32(days).i64(micros);
            case UUID id ->
                    begin(out, Kind.UUID)
                            .i64(id.getMostSignificantBits())
                            .i64(id.getLeastSignificantBits());
            case Json json -> begin(out, Kind.JSON).bytes(Bytes.utf8(JsonText.format(json)));
            case ArrayValue array -> {
                begin(out, Kind.ARRAY).u8(array.dimensions().size());
                array.dimensions().forEach(each -> out.i32(each.lower()).i32(each.length()));
                array.elements().forEach(element -> write(out, element));
            }
            case RecordValue row -> {
                if (!recordTypes.contains(row.fields())) recordTypes.add(row.fields());
                begin(out, Kind.RECORD).varint(recordTypes.indexOf(row.fields()));
                row.values().forEach(field -> write(out, field));
            }
            case RowMarkers marker -> begin(out, Kind.MARKER).text(marker.name());
            case LargeValue large -> {
                if (largeNumbers.putIfAbsent(large, largeValues.size()) == null)
                    largeValues.add(large);
                begin(out, Kind.LARGE).varint(Objects.requireNonNull(largeNumbers.get(large)));
            }
            default -> writeHandled(out, value);
        }
    }

    private static void writeHandled(WireWriter out, Object value) {
        SqlType type = TypeHandlers.typeOf(value);
        if (type == null) throw Invariant.violation("a row holds a %s", value.getClass());
        TypeCodec.INSTANCE.write(type, begin(out, Kind.HANDLED));
        out.bytes(TypeHandlers.store(type, value));
    }

    @SuppressWarnings("EnumOrdinal") // New kinds come last.
    private static WireWriter begin(WireWriter out, Kind kind) {
        return out.u8(kind.ordinal());
    }

    private static void writeDecimal(WireWriter out, BigInteger unscaled, int scale) {
        if (unscaled.bitLength() < Long.SIZE - 1)
            begin(out, Kind.SHORT_DECIMAL).varint(zigzag(unscaled.longValue()));
        else begin(out, Kind.LONG_DECIMAL).bytes(Bytes.wrap(unscaled.toByteArray()));
        out.varint(zigzag(scale));
    }

    @Nullable Object read(WireReader in) {
        return switch (KINDS[in.u8()]) {
            case NULL -> null;
            case SHORT_INTEGER -> readSigned(in);
            case LONG -> in.i64();
            case BOOLEAN -> in.bool();
            case TEXT -> in.bytes().utf8();
            case SHORT_DECIMAL -> BigDecimal.valueOf(readSigned(in), (int) readSigned(in));
            case LONG_DECIMAL ->
                    new BigDecimal(new BigInteger(in.bytes().toArray()), (int) readSigned(in));
            case DOUBLE -> Double.longBitsToDouble(in.i64());
            case FLOAT -> Float.intBitsToFloat(in.i32());
            case BYTES -> in.bytes().compact();
            case INTERVAL -> new Interval(in.i32(), in.i32(), in.i64());
            case UUID -> new UUID(in.i64(), in.i64());
            case JSON -> JsonParser.parse(in.bytes().utf8());
            case ARRAY -> readArray(in);
            case RECORD -> {
                List<SqlType.Field> fields = recordTypes.get(in.varintAsInt());
                yield new RecordValue(fields, readAll(in, fields.size()));
            }
            case LARGE -> largeValues.get(in.varintAsInt());
            case MARKER -> RowMarkers.valueOf(in.text());
            case HANDLED -> TypeHandlers.load(TypeCodec.INSTANCE.read(in), in.bytes());
        };
    }

    private ArrayValue readArray(WireReader in) {
        List<ArrayValue.Dimension> dimensions = new ArrayList<>();
        for (int left = in.u8(); left > 0; left--)
            dimensions.add(new ArrayValue.Dimension(in.i32(), in.i32()));
        return new ArrayValue(dimensions, readAll(in, ArrayValue.elementCount(dimensions)));
    }

    private List<@Nullable Object> readAll(WireReader in, int count) {
        List<@Nullable Object> values = new ArrayList<>(count);
        while (values.size() < count) values.add(read(in));
        return values;
    }

    /// Small negative numbers become small positive ones, which have short varints.
    private static long zigzag(long number) {
        return (number << 1) ^ (number >> (Long.SIZE - 1));
    }

    private static long readSigned(WireReader in) {
        long zigzag = in.varint();
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }
}
