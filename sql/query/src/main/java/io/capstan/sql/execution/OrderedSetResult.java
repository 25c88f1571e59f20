package io.capstan.sql.execution;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.time.Interval;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The result of an ordered-set or hypothetical-set aggregate for one group.
///
/// @param order only its directions and types are used
/// @param sorted an array with a record of the keys of each row, in order; null if there are no
///   rows
public record OrderedSetResult(
        Kind kind, List<Expression> direct, List<Ordering> order, Expression sorted)
        implements Expression {
    /// The aggregates that take WITHIN GROUP.
    public enum Kind {
        MODE,
        PERCENTILE_CONT,
        PERCENTILE_DISC,
        RANK,
        DENSE_RANK,
        PERCENT_RANK,
        CUME_DIST;

        public String sqlName() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Whether the direct arguments are one more row, whose place among the others is wanted.
        public boolean isHypothetical() {
            return compareTo(RANK) >= 0;
        }
    }

    @Override
    public SqlType type() {
        SqlType key = order.getFirst().value().type().withoutTypmod();
        return switch (kind) {
            case MODE -> key;
            case PERCENTILE_CONT, PERCENTILE_DISC ->
                    direct.getFirst().type().hasElements() ? key.array() : key;
            case RANK, DENSE_RANK -> SqlType.INT8;
            case PERCENT_RANK, CUME_DIST -> SqlType.FLOAT8;
        };
    }

    @Override
    public @Nullable Object evaluate(Execution execution) {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        if (sorted.evaluate(execution) instanceof ArrayValue array)
            for (Object row : array.elements())
                rows.add(((RecordValue) Objects.requireNonNull(row)).values());
        if (kind.isHypothetical())
            return place(rows, Expressions.evaluate(direct, execution), execution);
        List<Object> values = new ArrayList<>();
        for (List<@Nullable Object> row : rows)
            if (row.getFirst() != null) values.add(row.getFirst());
        if (kind == Kind.MODE) return mode(values);
        return switch (direct.getFirst().evaluate(execution)) {
            case null -> null;
            case ArrayValue fractions ->
                    values.isEmpty()
                            ? null
                            : fractions.map(each -> percentile(values, requireFraction(each)));
            case Object one -> {
                double fraction = requireFraction(one);
                yield values.isEmpty() ? null : percentile(values, fraction);
            }
        };
    }

    private @Nullable Object mode(List<Object> values) {
        Object best = null;
        int bestCount = 0;
        for (int start = 0, end = 0; start < values.size(); start = end) {
            while (end < values.size()
                    && order.getFirst().compare(values.get(start), values.get(end)) == 0) end++;
            if (end - start <= bestCount) continue;
            best = values.get(start);
            bestCount = end - start;
        }
        return best;
    }

    private static double requireFraction(Object value) {
        double fraction = ((Number) value).doubleValue();
        if (fraction >= 0 && fraction <= 1) return fraction;
        throw SqlErrors.of(
                SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                "percentile value %s is not between 0 and 1",
                TextFormat.format(SqlType.FLOAT8, fraction, TypeContext.UTC));
    }

    private Object percentile(List<Object> values, double fraction) {
        if (kind == Kind.PERCENTILE_DISC)
            return values.get(Math.max(0, (int) Math.ceil(fraction * values.size()) - 1));
        double position = fraction * (values.size() - 1);
        int below = (int) position;
        Object low = values.get(below);
        if (position == below) return low;
        Object high = values.get(below + 1);
        if (low instanceof Interval from)
            return ((Interval) high).plus(from.negate()).times(position - below).plus(from);
        return (Double) low + (position - below) * ((Double) high - (Double) low);
    }

    private Object place(
            List<List<@Nullable Object>> rows, @Nullable Object[] added, Execution execution) {
        Comparator<@Nullable Object[]> comparator = Ordering.comparator(order, 0, execution);
        long before = 0;
        @Nullable Object[] previous = null;
        for (List<@Nullable Object> each : rows) {
            @Nullable Object[] row = each.toArray();
            if (comparator.compare(row, added) >= (kind == Kind.CUME_DIST ? 1 : 0)) break;
            if (kind != Kind.DENSE_RANK
                    || previous == null
                    || comparator.compare(previous, row) != 0) before++;
            previous = row;
        }
        if (kind == Kind.PERCENT_RANK) return rows.isEmpty() ? 0.0 : (double) before / rows.size();
        if (kind == Kind.CUME_DIST) return (before + 1.0) / (rows.size() + 1);
        return before + 1;
    }

    @Override
    public String sql() {
        return kind.sqlName()
                + "("
                + Expressions.sql(direct, ", ")
                + ") WITHIN GROUP (ORDER BY "
                + Ordering.sql(order)
                + ")";
    }

    @Override
    public List<Expression> operands() {
        return Stream.concat(direct.stream(), Stream.of(sorted)).toList();
    }

    @Override
    public Object attributes() {
        return kind;
    }
}
