package io.capstan.dynamo.value;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The stored bytes of values and items. Equal values have equal bytes, and an item of the largest
/// size has less than 1 MiB.
public final class ValueCodec {
    private static final int VERSION = 1;
    private static final ValueType[] TYPES = ValueType.values();

    private ValueCodec() {}

    /// The value of an item's row.
    public static Bytes encode(Item item) {
        return writeItem(new WireWriter().u8(VERSION), item).take();
    }

    public static Item decode(Bytes row) {
        return readItem(versioned(row, VERSION));
    }

    /// A reader behind the first byte, which must be `version`.
    public static WireReader versioned(Bytes bytes, int version) {
        WireReader in = new WireReader(bytes);
        int found = in.u8();
        if (found != version)
            throw new MalformedDataException(
                    "data of the DynamoDB gateway has the unknown format " + found);
        return in;
    }

    public static WireWriter writeItem(WireWriter out, Item item) {
        out.varint(item.attributes().size());
        item.attributes().forEach((name, value) -> write(out.text(name), value));
        return out;
    }

    public static Item readItem(WireReader in) {
        return readItem(in, 0);
    }

    public static WireWriter writeOptional(WireWriter out, @Nullable Item item) {
        out.bool(item != null);
        return item == null ? out : writeItem(out, item);
    }

    public static @Nullable Item readOptional(WireReader in) {
        return in.bool() ? readItem(in) : null;
    }

    @SuppressWarnings("EnumOrdinal") // the golden bytes fix the order
    public static WireWriter write(WireWriter out, Value value) {
        return writeBody(out.u8(value.type().ordinal()), value);
    }

    private static WireWriter writeBody(WireWriter out, Value value) {
        return switch (value) {
            case Value.Text(Bytes utf8) -> out.bytes(utf8);
            case Value.Binary(Bytes bytes) -> out.bytes(bytes);
            case Value.Decimal(BigDecimal number) ->
                    out.varint((number.scale() << 1) ^ (number.scale() >> 31))
                            .bytes(Bytes.wrap(number.unscaledValue().toByteArray()));
            case Value.Bool(boolean isTrue) -> out.bool(isTrue);
            case Value.Null _ -> out;
            case Value.ListOf list -> writeList(out, list.elements(), ValueCodec::write);
            case Value.SetOf set -> writeList(out, set.members(), ValueCodec::writeBody);
            case Item item -> writeItem(out, item);
        };
    }

    public static Value read(WireReader in) {
        return read(in, 0);
    }

    private static Value read(WireReader in, int depth) {
        if (depth > Value.MAX_DEPTH)
            throw new MalformedDataException("a value is nested too deeply");
        ValueType type = readChoice(in, TYPES);
        return switch (type) {
            case S, N, B -> readScalar(in, type);
            case BOOL -> new Value.Bool(in.bool());
            case NULL -> new Value.Null();
            case L -> new Value.ListOf(readList(in, _ -> read(in, depth + 1)));
            case M -> readItem(in, depth + 1);
            case SS, NS, BS ->
                    new Value.SetOf(type, readList(in, _ -> readScalar(in, type.memberType())));
        };
    }

    private static Item readItem(WireReader in, int depth) {
        SortedMap<String, Value> attributes = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) attributes.put(in.text(), read(in, depth));
        return new Item(attributes);
    }

    private static Value.Scalar readScalar(WireReader in, ValueType type) {
        if (type == ValueType.S) return new Value.Text(in.bytes());
        if (type == ValueType.B) return new Value.Binary(in.bytes());
        int scale = in.varintAsInt();
        Bytes digits = in.bytes();
        if (scale > 400 || digits.isEmpty() || digits.length() > 17)
            throw new MalformedDataException("a number is out of range");
        return new Value.Decimal(
                new BigDecimal(new BigInteger(digits.toArray()), (scale >>> 1) ^ -(scale & 1)));
    }

    public static <T> WireWriter writeList(
            WireWriter out, Collection<T> list, BiConsumer<WireWriter, T> writer) {
        out.varint(list.size());
        for (T each : list) writer.accept(out, each);
        return out;
    }

    public static <T> List<T> readList(WireReader in, Function<WireReader, T> reader) {
        int count = in.count();
        List<T> list = new ArrayList<>(count);
        while (list.size() < count) list.add(reader.apply(in));
        return list;
    }

    @SuppressWarnings("EnumOrdinal") // the golden bytes fix the order
    public static WireWriter writeChoice(WireWriter out, Enum<?> choice) {
        return out.u8(choice.ordinal());
    }

    public static <T> T readChoice(WireReader in, T[] choices) {
        int position = in.u8();
        if (position >= choices.length) throw new MalformedDataException("unknown tag " + position);
        return choices[position];
    }
}
