package io.capstan.checker.history;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;

/// A value that a client wrote or read, as EDN data.
///
/// Equality follows Clojure: vectors and lists are equal if their elements are, maps and sets
/// regardless of order, and the integer `1` is not the decimal `1.0`. `toString` prints EDN that
/// reads back as an equal value.
public sealed interface Value {

    /// The absence of a value: a register never written, a key deleted.
    static Value nil() {
        return new Nil();
    }

    /// An integer that fits into 64 bits, the common case.
    static Value of(long number) {
        return new IntegerValue(number);
    }

    /// A string.
    static Value of(String text) {
        return new TextValue(text);
    }

    /// An integer of any size, in its canonical form.
    static Value of(BigInteger number) {
        return number.bitLength() < Long.SIZE
                ? new IntegerValue(number.longValueExact())
                : new BigIntegerValue(number);
    }

    /// A vector of values.
    static Value vector(Value... elements) {
        return new VectorValue(List.of(elements));
    }

    default boolean isNil() {
        return this instanceof Nil;
    }

    /// The text without quotes or a leading colon: the same for `:r` in EDN and `"r"` in JSON.
    default String plainText() {
        String text = this instanceof TextValue(String content) ? content : toString();
        return text.startsWith(":") ? text.substring(1) : text;
    }

    /// The text for messages; of a long value only the beginning and the end.
    default String abbreviated() {
        int kept = 60;
        String text = toString();
        if (text.codePointCount(0, text.length()) <= 2 * kept) return text;
        return text.substring(0, text.offsetByCodePoints(0, kept / 2))
                + "..."
                + text.substring(text.offsetByCodePoints(text.length(), -kept));
    }

    /// Approximate heap usage of the value, for memory limits.
    default long heapBytes() {
        return switch (this) {
            case Nil _, BooleanValue _ -> 16;
            case IntegerValue _ -> 24;
            case BigIntegerValue large -> 64 + large.number.bitLength() / 8;
            case DecimalValue decimal -> 80 + decimal.number.precision();
            case TextValue text -> 56 + 2L * text.text.length();
            case Keyword keyword -> 56 + 2L * keyword.name.length();
            case Symbol symbol -> 56 + 2L * symbol.name.length();
            case VectorValue vector ->
                    48 + vector.elements.stream().mapToLong(Value::heapBytes).sum();
            case SetValue bag ->
                    64 + bag.elements.stream().mapToLong(e -> 56 + e.heapBytes()).sum();
            case MapValue mapping ->
                    64
                            + mapping.entries.entrySet().stream()
                                    .mapToLong(e ->
                                            56 + e.getKey().heapBytes() + e.getValue().heapBytes())
                                    .sum();
            case TaggedValue tagged -> 56 + tagged.value.heapBytes();
        };
    }

    /// Nothing: `nil`.
    record Nil() implements Value {
        @Override
        public String toString() {
            return "nil";
        }
    }

    /// `true` or `false`.
    record BooleanValue(boolean value) implements Value {
        @Override
        public String toString() {
            return Boolean.toString(value);
        }
    }

    /// An integer of 64 bits.
    record IntegerValue(long number) implements Value {
        @Override
        public String toString() {
            return Long.toString(number);
        }
    }

    /// An integer beyond 64 bits; [Value#of(BigInteger)] chooses between the two forms.
    record BigIntegerValue(BigInteger number) implements Value {
        @Override
        public String toString() {
            return number + "N";
        }
    }

    /// A number with a fraction or an exponent, without trailing zeros.
    record DecimalValue(BigDecimal number) implements Value {
        public DecimalValue {
            number = number.stripTrailingZeros();
        }

        @Override
        public String toString() {
            String plain = number.toString();
            return plain.contains(".") || plain.contains("E") ? plain : plain + ".0";
        }
    }

    /// A string.
    record TextValue(String text) implements Value {
        @Override
        public String toString() {
            StringBuilder out = new StringBuilder(text.length() + 2).append('"');
            for (int i = 0; i < text.length(); i++) {
                char c = text.charAt(i);
                switch (c) {
                    case '"' -> out.append("\\\"");
                    case '\\' -> out.append("\\\\");
                    case '\n' -> out.append("\\n");
                    case '\r' -> out.append("\\r");
                    case '\t' -> out.append("\\t");
                    default -> out.append(c);
                }
            }
            return out.append('"').toString();
        }
    }

    /// A keyword, its name without the leading colon.
    record Keyword(String name) implements Value {
        @Override
        public String toString() {
            return ":" + name;
        }
    }

    /// A word that is neither a number nor a keyword: a symbol, a character, `##Inf`.
    record Symbol(String name) implements Value {
        @Override
        public String toString() {
            return name;
        }
    }

    /// Values in order.
    record VectorValue(List<Value> elements) implements Value {
        public VectorValue {
            elements = List.copyOf(elements);
        }

        @Override
        public String toString() {
            return joinWithin("[", elements, "]");
        }
    }

    /// A set of values; printed in insertion order.
    record SetValue(LinkedHashSet<Value> elements) implements Value {
        @Override
        public String toString() {
            return joinWithin("#{", new ArrayList<>(elements), "}");
        }
    }

    /// A map; printed in insertion order.
    record MapValue(LinkedHashMap<Value, Value> entries) implements Value {
        @Override
        public String toString() {
            List<Value> flat = new ArrayList<>();
            entries.forEach((key, value) -> {
                flat.add(key);
                flat.add(value);
            });
            return joinWithin("{", flat, "}");
        }
    }

    /// A value with an unknown tag.
    record TaggedValue(String tag, Value value) implements Value {
        @Override
        public String toString() {
            return "#" + tag + " " + value;
        }
    }

    private static String joinWithin(String open, List<Value> elements, String close) {
        StringBuilder out = new StringBuilder(open);
        for (int i = 0; i < elements.size(); i++) {
            if (i > 0) {
                out.append(' ');
            }
            out.append(elements.get(i));
        }
        return out.append(close).toString();
    }
}
