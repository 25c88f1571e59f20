package io.capstan.sql.plan;

import io.capstan.sql.relation.ColumnStatistics;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Answers from the statistics of one column which share of the rows has certain values.
record Distribution(ColumnStatistics column, double distinct) {
    /// A histogram cannot show that no row matches, so a part of one of its groups is assumed.
    private static final double LEAST_GROUPS = 0.01;

    private static final double UNSEEN_GROUPS = 0.3;

    double equalTo(Object value) {
        for (ColumnStatistics.CommonValue common : column.commonValues()) {
            if (Values.compare(column.type(), common.value(), value) == 0)
                return common.frequency();
        }
        return column.otherFraction() / Math.max(1, distinct - column.commonValues().size());
    }

    double equalToAny(ArrayValue values) {
        double share = 0;
        for (Object value : values.elements()) if (value != null) share += equalTo(value);
        return Math.min(1, share);
    }

    /// Whether no value is known to be more frequent than another.
    boolean isEven() {
        return column.commonValues().isEmpty();
    }

    /// The share that satisfies all `bounds`, whose values are `limits`.
    double within(List<Comparison> bounds, List<Object> limits) {
        double share = 0;
        for (ColumnStatistics.CommonValue common : column.commonValues()) {
            boolean holds = true;
            for (int i = 0; holds && i < bounds.size(); i++)
                holds =
                        bounds.get(i)
                                .holds(
                                        Values.compare(
                                                column.type(), common.value(), limits.get(i)));
            if (holds) share += common.frequency();
        }
        if (column.histogram().isEmpty()) return share + column.otherFraction() / 2;
        double from = 0;
        double to = 1;
        for (int i = 0; i < bounds.size(); i++) {
            if (bounds.get(i).isLowerBound()) from = Math.max(from, below(limits.get(i)));
            else to = Math.min(to, below(limits.get(i)));
        }
        double least = LEAST_GROUPS / column.histogram().size();
        return share + column.otherFraction() * Math.max(least, to - from);
    }

    /// The share of the histogram below a value. With the bounds `0 10 50`, 30 lies in the middle
    /// of the second of two groups, which gives 0.75.
    private double below(Object value) {
        List<Object> bounds = column.histogram();
        int found = Collections.binarySearch(bounds, value, Values.comparator(column.type()));
        double groups = bounds.size() - 1.0;
        if (found >= 0) return found / groups;
        int next = -found - 1;
        if (next == 0 || next == bounds.size()) return Math.min(1, next);
        double part =
                bounds.get(next - 1) instanceof Number low
                                && bounds.get(next) instanceof Number high
                                && value instanceof Number number
                        ? (number.doubleValue() - low.doubleValue())
                                / (high.doubleValue() - low.doubleValue())
                        : Double.NaN;
        return (next - 1 + (Double.isFinite(part) ? part : 0.5)) / groups;
    }

    /// The values on which a condition is tried: the histogram's, the common ones, and null.
    List<@Nullable Object> samples() {
        List<@Nullable Object> values = new ArrayList<>(column.histogram());
        column.commonValues().forEach(common -> values.add(common.value()));
        values.add(null);
        return values;
    }

    /// The share for which a condition holds, given the [#samples] for which it does. `guess` is
    /// for values that are too long to be listed.
    double shareOf(BitSet matches, double guess) {
        int bounds = column.histogram().size();
        double matched = matches.get(0, bounds).cardinality();
        double share =
                column.otherFraction()
                        * (bounds == 0 ? guess : Math.max(UNSEEN_GROUPS, matched) / bounds);
        for (int i = 0; i < column.commonValues().size(); i++) {
            if (matches.get(bounds + i)) share += column.commonValues().get(i).frequency();
        }
        return matches.get(bounds + column.commonValues().size())
                ? share + column.nullFraction()
                : share;
    }
}
