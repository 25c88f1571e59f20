package io.capstan.dynamo.value;

import io.capstan.core.Bytes;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;

/// An attribute value. Values are immutable and have one form each, so `equals` is DynamoDB's `=`.
public sealed interface Value
        permits Value.Scalar, Value.Bool, Value.Null, Value.ListOf, Value.SetOf, Item {
    /// The most levels of a document, counting the attribute itself. Deeper ones are refused.
    int MAX_DEPTH = 32;

    ValueType type();

    /// The bytes that DynamoDB counts for limits and capacity.
    int size();

    /// 1 for a value that contains no other.
    default int depth() {
        return 1;
    }

    /// A string, number or binary. Only values of the same type can be compared.
    sealed interface Scalar extends Value, Comparable<Scalar> {
        /// Bytes that sort as the values do.
        Bytes ordered();

        @Override
        default int compareTo(Scalar other) {
            return this instanceof Decimal left && other instanceof Decimal right
                    ? left.number().compareTo(right.number())
                    : ordered().compareTo(other.ordered());
        }
    }

    record Text(Bytes utf8) implements Scalar {
        public Text(String text) {
            this(Bytes.utf8(text));
        }

        public String text() {
            return utf8.utf8();
        }

        @Override
        public ValueType type() {
            return ValueType.S;
        }

        @Override
        public int size() {
            return utf8.length();
        }

        @Override
        public Bytes ordered() {
            return utf8;
        }
    }

    /// `number` comes from [Numbers].
    record Decimal(BigDecimal number) implements Scalar {
        public static Decimal of(long number) {
            return new Decimal(Numbers.checked(BigDecimal.valueOf(number)));
        }

        @Override
        public ValueType type() {
            return ValueType.N;
        }

        @Override
        public int size() {
            return Numbers.size(number);
        }

        @Override
        public Bytes ordered() {
            return Numbers.ordered(number);
        }
    }

    record Binary(Bytes bytes) implements Scalar {
        @Override
        public ValueType type() {
            return ValueType.B;
        }

        @Override
        public int size() {
            return bytes.length();
        }

        @Override
        public Bytes ordered() {
            return bytes;
        }
    }

    record Bool(boolean isTrue) implements Value {
        @Override
        public ValueType type() {
            return ValueType.BOOL;
        }

        @Override
        public int size() {
            return 1;
        }
    }

    record Null() implements Value {
        @Override
        public ValueType type() {
            return ValueType.NULL;
        }

        @Override
        public int size() {
            return 1;
        }
    }

    /// It keeps its size, because an expression can ask for that of a long list many times.
    record ListOf(List<Value> elements, int size) implements Value {
        private static final int EMPTY_BYTES = 3;

        public ListOf(List<Value> elements) {
            this(elements, sizeOf(elements));
        }

        /// Copies nothing. So an update can join long lists many times before it turns out too
        /// large.
        public ListOf followedBy(ListOf tail) {
            if (elements.isEmpty()) return tail;
            if (tail.elements.isEmpty()) return this;
            return new ListOf(
                    new JoinedList(elements, tail.elements), size + tail.size - EMPTY_BYTES);
        }

        @Override
        public ValueType type() {
            return ValueType.L;
        }

        private static int sizeOf(List<Value> elements) {
            int size = EMPTY_BYTES;
            for (Value element : elements) size += 1 + element.size();
            return size;
        }

        @Override
        public int depth() {
            int deepest = 0;
            for (Value element : elements) deepest = Math.max(deepest, element.depth());
            return 1 + deepest;
        }
    }

    /// `members` ascend, and there is at least one.
    record SetOf(ValueType type, List<Scalar> members) implements Value {
        public static SetOf of(ValueType type, Collection<Scalar> members) {
            return new SetOf(type, List.copyOf(new TreeSet<>(members)));
        }

        public boolean contains(Value value) {
            return value instanceof Scalar scalar
                    && scalar.type() == type.memberType()
                    && Collections.binarySearch(members, scalar) >= 0;
        }

        @Override
        public int size() {
            int size = 0;
            for (Scalar member : members) size += member.size();
            return size;
        }
    }
}
