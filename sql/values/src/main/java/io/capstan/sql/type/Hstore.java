package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.json.JsonText;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A value of `hstore`: distinct keys, each with a text or NULL. The keys are ordered by the number
/// of their UTF-8 bytes, then by these bytes. Index keys depend on this order.
public final class Hstore {
    public static final Hstore EMPTY = new Builder().build();

    /// The estimated heap of a pair without its characters.
    private static final int PAIR_BYTES = 128;

    private final Map<String, @Nullable String> pairs = new LinkedHashMap<>();
    private final long sizeBytes;

    /// Collects pairs. Of two with one key, the first stays.
    public static final class Builder {
        private record Pair(String key, @Nullable String value) {}

        private final Map<Bytes, Pair> sorted =
                new TreeMap<>(
                        Comparator.comparingInt(Bytes::length)
                                .thenComparing(Comparator.naturalOrder()));
        private long sizeBytes = PAIR_BYTES;

        public Builder add(@Nullable String key, @Nullable String value) {
            if (key == null)
                throw new SqlException(
                        SqlState.NULL_VALUE_NOT_ALLOWED, "null value not allowed for hstore key");
            if (sorted.putIfAbsent(Bytes.utf8(key), new Pair(key, value)) == null)
                sizeBytes +=
                        PAIR_BYTES + 2L * key.length() + (value == null ? 0 : 2L * value.length());
            ValueLimits.checkHeap(sizeBytes);
            return this;
        }

        public Hstore build() {
            return new Hstore(this);
        }
    }

    private Hstore(Builder builder) {
        builder.sorted.values().forEach(pair -> pairs.put(pair.key(), pair.value()));
        sizeBytes = builder.sizeBytes;
    }

    /// From keys and values that alternate, or from an array with two columns.
    public static Hstore of(ArrayValue array) {
        requireShape(array.dimensions().size() <= 2, "wrong number of array subscripts");
        requireShape(
                array.dimensions().size() < 2 || array.dimensions().getLast().length() == 2,
                "array must have two columns");
        requireShape(array.size() % 2 == 0, "array must have even number of elements");
        var result = new Builder();
        for (int i = 0; i < array.size(); i += 2)
            result.add((String) array.elements().get(i), (String) array.elements().get(i + 1));
        return result.build();
    }

    public static Hstore of(ArrayValue keys, @Nullable ArrayValue values) {
        requireShape(keys.dimensions().size() <= 1, "wrong number of array subscripts");
        requireShape(
                values == null || keys.dimensions().equals(values.dimensions()),
                "arrays must have same bounds");
        var result = new Builder();
        for (int i = 0; i < keys.size(); i++)
            result.add(
                    (String) keys.elements().get(i),
                    values == null ? null : (String) values.elements().get(i));
        return result.build();
    }

    private static void requireShape(boolean holds, String message) {
        if (!holds) throw new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, message);
    }

    public Map<String, @Nullable String> pairs() {
        return Collections.<String, @Nullable String>unmodifiableMap(pairs);
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    /// Whether this has the key, with the value that it has in `other`.
    public boolean agreesWith(Hstore other, String key) {
        return pairs.containsKey(key) && Objects.equals(pairs.get(key), other.pairs.get(key));
    }

    public boolean contains(Hstore other) {
        return other.pairs.keySet().stream().allMatch(key -> agreesWith(other, key));
    }

    public Hstore with(Hstore newer) {
        var result = new Builder();
        newer.pairs.forEach(result::add);
        pairs.forEach(result::add);
        return result.build();
    }

    public Hstore filter(Predicate<String> keepsKey) {
        var result = new Builder();
        for (String key : pairs.keySet()) if (keepsKey.test(key)) result.add(key, pairs.get(key));
        return result.build();
    }

    /// A JSON object, in which `json` writes the values other than NULL.
    public String toJson(UnaryOperator<String> json) {
        var out = new StringJoiner(", ", "{", "}");
        pairs.forEach((key, value) ->
                out.add(JsonText.quote(key) + ": " + (value == null ? "null" : json.apply(value))));
        return out.toString();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Hstore that && pairs.equals(that.pairs);
    }

    @Override
    public int hashCode() {
        return pairs.hashCode();
    }
}
