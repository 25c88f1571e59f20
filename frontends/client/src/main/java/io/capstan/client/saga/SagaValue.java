package io.capstan.client.saga;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A JSON value: the input of a saga, the result of a step, or the body of a request.
public sealed interface SagaValue {
    /// Values that are nested deeper are refused.
    int MAX_DEPTH = 32;

    record Null() implements SagaValue {}

    record Bool(boolean value) implements SagaValue {}

    record Text(String value) implements SagaValue {}

    record Decimal(BigDecimal value) implements SagaValue {
        private static final int MAX_DIGITS = 1_000;

        public Decimal {
            InvalidSagaException.unless(
                    value.precision() <= MAX_DIGITS && Math.abs((long) value.scale()) <= MAX_DIGITS,
                    "a number can have at most " + MAX_DIGITS + " digits");
            if (value.scale() < 0) value = value.setScale(0);
        }
    }

    record Items(List<SagaValue> items) implements SagaValue {
        public Items {
            items = List.copyOf(items);
            requireRoomAbove(items);
        }
    }

    /// An object. Its fields are sorted by name.
    record Fields(Map<String, SagaValue> fields) implements SagaValue {
        public static final Fields NONE = new Fields(Collections.emptyMap());

        public Fields {
            fields = Collections.unmodifiableMap(new TreeMap<>(fields));
            requireRoomAbove(fields.values());
        }

        public Fields with(String name, SagaValue value) {
            Map<String, SagaValue> more = new TreeMap<>(fields);
            more.put(name, value);
            return new Fields(more);
        }
    }

    /// Converts null, a boolean, a number, a string, or a map or collection of such values.
    static SagaValue of(@Nullable Object value) {
        return switch (value) {
            case null -> new Null();
            case SagaValue same -> same;
            case Boolean flag -> new Bool(flag);
            case CharSequence text -> new Text(text.toString());
            case Number number -> new Decimal(new BigDecimal(number.toString()));
            case Map<?, ?> map -> fields(map);
            case Collection<?> all -> {
                List<SagaValue> items = new ArrayList<>();
                for (Object item : all) items.add(of(item));
                yield new Items(items);
            }
            default ->
                    throw new InvalidSagaException(
                            "a " + value.getClass().getName() + " is no JSON value; pass a string");
        };
    }

    static Fields fields(Map<?, ?> values) {
        Map<String, SagaValue> fields = new TreeMap<>();
        values.forEach((name, value) -> fields.put(String.valueOf(name), of(value)));
        return new Fields(fields);
    }

    /// The field of this name, or the item with this number from 0 on.
    default Optional<SagaValue> get(String name) {
        if (this instanceof Fields object) return Optional.ofNullable(object.fields().get(name));
        if (!(this instanceof Items list) || !name.matches("[0-9]{1,9}")) return Optional.empty();
        return list.items().stream().skip(Integer.parseInt(name)).findFirst();
    }

    /// A text as it is, without quotes; anything else as JSON.
    default String toText() {
        return this instanceof Text text ? text.value() : toJson();
    }

    default String toJson() {
        return switch (this) {
            case Null unused -> "null";
            case Bool flag -> Boolean.toString(flag.value());
            case Text text -> quoted(text.value());
            case Decimal number -> number.value().toPlainString();
            case Items list -> {
                StringJoiner json = new StringJoiner(",", "[", "]");
                list.items().forEach(item -> json.add(item.toJson()));
                yield json.toString();
            }
            case Fields object -> {
                StringJoiner json = new StringJoiner(",", "{", "}");
                object.fields().forEach((name, it) -> json.add(quoted(name) + ":" + it.toJson()));
                yield json.toString();
            }
        };
    }

    private static String quoted(String text) {
        StringBuilder json = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next == '"' || next == '\\') json.append('\\').append(next);
            else if (next < ' ') json.append("\\u").append(HexFormat.of().toHexDigits(next));
            else json.append(next);
        }
        return json.append('"').toString();
    }

    private static void requireRoomAbove(Collection<SagaValue> values) {
        InvalidSagaException.unless(
                depth(values) <= MAX_DEPTH, "a value can have at most " + MAX_DEPTH + " levels");
    }

    private static int depth(Collection<SagaValue> values) {
        int below = 0;
        for (SagaValue value : values) {
            if (value instanceof Items list) below = Math.max(below, depth(list.items()));
            if (value instanceof Fields it) below = Math.max(below, depth(it.fields().values()));
        }
        return below + 1;
    }
}
