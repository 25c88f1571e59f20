package io.capstan.sql.expression;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.ValueLimits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The array that results from `SET array[lower:upper] = value`. A null value changes nothing. An
/// array of one dimension grows as needed, with NULLs in the gap.
///
/// @param slice an omitted bound is the least or greatest integer
public record SliceAssignment(Composite.Slice slice, Expression value) implements Expression {
    @Override
    public SqlType type() {
        return slice.array().type();
    }

    @Override
    public @Nullable Object evaluate(Execution execution) {
        long[] lower = ElementAssignment.evaluate(slice.lower(), execution);
        long[] upper = ElementAssignment.evaluate(slice.upper(), execution);
        Object target = slice.array().evaluate(execution);
        if (!(value.evaluate(execution) instanceof ArrayValue source)) return target;
        ArrayValue old = target instanceof ArrayValue found ? found : ArrayValue.EMPTY;
        if (old.size() == 0) return created(lower, upper, source);
        if (lower.length > old.dimensions().size()) throw error("wrong number of array subscripts");
        List<ArrayValue.Dimension> ranges = new ArrayList<>(old.dimensions());
        for (int i = 0; i < lower.length; i++)
            ranges.set(
                    i,
                    range(
                            lower[i] == Integer.MIN_VALUE ? ranges.get(i).lower() : lower[i],
                            upper[i] == Integer.MAX_VALUE ? ranges.get(i).upper() : upper[i]));
        return filled(covering(old, ranges), ranges, source);
    }

    private static ArrayValue created(long[] lower, long[] upper, ArrayValue source) {
        List<ArrayValue.Dimension> ranges = new ArrayList<>();
        for (int i = 0; i < lower.length; i++) {
            if (lower[i] == Integer.MIN_VALUE || upper[i] == Integer.MAX_VALUE)
                throw error("array slice subscript must provide both boundaries")
                        .withDetail(
                                "When assigning to a slice of an empty array value, slice boundaries must be fully specified.");
            ranges.add(range(lower[i], upper[i]));
        }
        return new ArrayValue(ranges, new ArrayList<>(first(source, ranges)));
    }

    private static ArrayValue covering(ArrayValue old, List<ArrayValue.Dimension> ranges) {
        ArrayValue grown = old;
        for (long[] corner :
                List.of(
                        ranges.stream().mapToLong(ArrayValue.Dimension::lower).toArray(),
                        ranges.stream().mapToLong(ArrayValue.Dimension::upper).toArray()))
            grown = grown.with(corner, grown.get(corner));
        return grown;
    }

    private static ArrayValue filled(
            ArrayValue array, List<ArrayValue.Dimension> ranges, ArrayValue source) {
        List<@Nullable Object> elements = new ArrayList<>(array.elements());
        List<@Nullable Object> values = first(source, ranges);
        for (int n = 0; n < values.size(); n++) {
            int index = 0;
            for (int i = ranges.size() - 1, rest = n, stride = 1; i >= 0; i--) {
                ArrayValue.Dimension whole = array.dimensions().get(i);
                index +=
                        stride
                                * (ranges.get(i).lower()
                                        - whole.lower()
                                        + rest % ranges.get(i).length());
                rest /= ranges.get(i).length();
                stride *= whole.length();
            }
            elements.set(index, values.get(n));
        }
        return new ArrayValue(array.dimensions(), elements);
    }

    private static List<@Nullable Object> first(
            ArrayValue source, List<ArrayValue.Dimension> ranges) {
        int count = ArrayValue.elementCount(ranges);
        if (source.size() < count) throw error("source array too small");
        return source.elements().subList(0, count);
    }

    private static ArrayValue.Dimension range(long lower, long upper) {
        if (lower > upper) throw error("upper bound cannot be less than lower bound");
        ValueLimits.checkElements(upper - lower + 1);
        return new ArrayValue.Dimension((int) lower, (int) (upper - lower + 1));
    }

    private static SqlException error(String message) {
        return new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, message);
    }

    @Override
    public List<Expression> operands() {
        return List.of(slice, value);
    }

    @Override
    public String sql() {
        return slice.sql() + " := " + value.sql();
    }
}
