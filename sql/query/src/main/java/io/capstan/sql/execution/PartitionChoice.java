package io.capstan.sql.execution;

import io.capstan.sql.expression.Expression;
import io.capstan.sql.relation.IndexRange;
import io.capstan.sql.type.ArrayValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What the conditions of a query say about the key of a partitioned table: values for its first
/// parts, and a range for the next one.
public record PartitionChoice(
        List<KeyValues> prefix,
        IndexScan.@Nullable Bound lower,
        IndexScan.@Nullable Bound upper,
        int partitions,
        BiConsumer<IndexRange, BitSet> select) {
    /// With more combinations of values, all partitions are read.
    private static final int MAX_COMBINATIONS = 10_000;

    public boolean restricts() {
        return !prefix.isEmpty() || lower != null || upper != null;
    }

    /// The partitions that can have such keys.
    public BitSet evaluate(Function<Expression, @Nullable Object> valueOf) {
        var selected = new BitSet();
        IndexRange.Bound from = bound(lower, valueOf);
        IndexRange.Bound to = bound(upper, valueOf);
        if ((lower != null && from == null) || (upper != null && to == null)) return selected;
        List<List<@Nullable Object>> combinations = List.of(new ArrayList<>());
        for (KeyValues part : prefix) {
            List<@Nullable Object> values = values(part, valueOf);
            if ((long) values.size() * combinations.size() > MAX_COMBINATIONS) {
                selected.set(0, partitions);
                return selected;
            }
            combinations = extend(combinations, values);
        }
        for (List<@Nullable Object> values : combinations)
            select.accept(new IndexRange(values, from, to), selected);
        return selected;
    }

    private static List<List<@Nullable Object>> extend(
            List<List<@Nullable Object>> starts, List<@Nullable Object> values) {
        List<List<@Nullable Object>> longer = new ArrayList<>();
        for (List<@Nullable Object> start : starts) {
            for (Object value : values) {
                longer.add(new ArrayList<>(start));
                longer.getLast().add(value);
            }
        }
        return longer;
    }

    private static List<@Nullable Object> values(
            KeyValues part, Function<Expression, @Nullable Object> valueOf) {
        List<@Nullable Object> values = new ArrayList<>();
        switch (part) {
            case KeyValues.One(Expression value) -> values.add(valueOf.apply(value));
            case KeyValues.AnyOf(Expression array) -> {
                if (valueOf.apply(array) instanceof ArrayValue elements) {
                    if (elements.size() > MAX_COMBINATIONS) return elements.elements();
                    values.addAll(elements.elements());
                }
            }
            case KeyValues.Null _ -> {
                values.add(null);
                return values;
            }
        }
        values.removeIf(Objects::isNull);
        return values;
    }

    private static IndexRange.@Nullable Bound bound(
            IndexScan.@Nullable Bound bound, Function<Expression, @Nullable Object> valueOf) {
        Object value = bound == null ? null : valueOf.apply(bound.value());
        return bound == null || value == null
                ? null
                : new IndexRange.Bound(value, bound.inclusive());
    }
}
