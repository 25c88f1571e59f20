package io.capstan.sql.execution;

import static java.util.stream.Collectors.joining;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.type.Values;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One key of a sort order.
public record Ordering(Expression value, boolean descending, boolean nullsFirst) {
    public static Ordering ascending(Expression value) {
        return new Ordering(value, false, false);
    }

    public static List<Expression> values(List<Ordering> order) {
        return order.stream().map(Ordering::value).toList();
    }

    public Ordering withValue(Expression newValue) {
        return new Ordering(newValue, descending, nullsFirst);
    }

    /// The direction as SQL; empty for the default.
    public String direction() {
        String nulls = nullsFirst ? " NULLS FIRST" : " NULLS LAST";
        return (descending ? " DESC" : "") + (nullsFirst == descending ? "" : nulls);
    }

    int compare(@Nullable Object a, @Nullable Object b) {
        if (a == null || b == null) {
            int nullsLast = Boolean.compare(a == null, b == null);
            return nullsFirst ? -nullsLast : nullsLast;
        }
        return descending ? Values.compare(value.type(), b, a) : Values.compare(value.type(), a, b);
    }

    /// Compares rows that hold the values of the keys from position `offset` on.
    static Comparator<@Nullable Object[]> comparator(
            List<Ordering> order, int offset, Execution execution) {
        return (a, b) -> {
            execution.step();
            int result = 0;
            for (int i = 0; result == 0 && i < order.size(); i++) {
                result = order.get(i).compare(a[offset + i], b[offset + i]);
            }
            return result;
        };
    }

    static String sql(List<Ordering> order) {
        return order.stream()
                .map(key -> key.value().sql() + key.direction())
                .collect(joining(", "));
    }
}
