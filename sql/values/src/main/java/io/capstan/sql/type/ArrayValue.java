package io.capstan.sql.type;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An array of any number of dimensions. `elements` lists all of them, with the last subscript
/// changing fastest; the array takes the list over. An array without elements has no dimensions.
public record ArrayValue(List<Dimension> dimensions, List<@Nullable Object> elements) {
    /// The subscripts of one dimension.
    public record Dimension(int lower, int length) {
        public Dimension {
            if ((long) lower + length > Integer.MAX_VALUE)
                throw new SqlException(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "array lower bound is too large: " + lower);
        }

        public int upper() {
            return lower + length - 1;
        }
    }

    public static final ArrayValue EMPTY = of(List.of());

    // Not the compact form, whose class file lacks the annotation.
    public ArrayValue(List<Dimension> dimensions, List<@Nullable Object> elements) {
        this.elements = elements;
        this.dimensions = elements.isEmpty() ? List.of() : List.copyOf(dimensions);
        ValueLimits.checkDimensions(this.dimensions.size());
        if (!(elements instanceof SpilledElements)) {
            ValueLimits.checkElements(elements.size());
            ValueLimits.checkHeap(Values.sizeOfAll(elements, 1));
        }
    }

    public static ArrayValue of(List<? extends @Nullable Object> elements) {
        return startingAt(1, elements);
    }

    /// An `int2vector` or `oidvector`.
    public static ArrayValue vector(List<? extends @Nullable Object> elements) {
        return startingAt(0, elements);
    }

    public static ArrayValue startingAt(int lower, List<? extends @Nullable Object> elements) {
        return new ArrayValue(
                List.of(new Dimension(lower, elements.size())),
                new ArrayList<@Nullable Object>(elements));
    }

    /// Joins arrays of one shape into an array with one more dimension.
    public static ArrayValue stack(List<? extends @Nullable Object> arrays) {
        var dimensions = new ArrayList<>(List.of(new Dimension(1, arrays.size())));
        var elements = new ArrayList<@Nullable Object>();
        for (int i = 0; i < arrays.size(); i++) {
            ArrayValue next = arrays.get(i) instanceof ArrayValue array ? array : EMPTY;
            if (i == 0) dimensions.addAll(next.dimensions);
            if (!next.dimensions.equals(dimensions.subList(1, dimensions.size())))
                throw new SqlException(
                        SqlState.ARRAY_SUBSCRIPT_ERROR,
                        "multidimensional arrays must have array expressions with matching"
                                + " dimensions");
            elements.addAll(next.elements);
            ValueLimits.checkElements(elements.size());
        }
        return new ArrayValue(dimensions, elements);
    }

    /// The number of elements of an array of this shape.
    public static int elementCount(List<Dimension> dimensions) {
        long count = dimensions.isEmpty() ? 0 : 1;
        for (Dimension dimension : dimensions) {
            count *= Integer.toUnsignedLong(dimension.length);
            ValueLimits.checkElements(count);
        }
        return (int) count;
    }

    public int size() {
        return elements.size();
    }

    /// The first subscript of the first dimension.
    public int lowerBound() {
        return dimensions.isEmpty() ? 1 : dimensions.getFirst().lower;
    }

    /// Converts the elements that are not NULL.
    public ArrayValue map(UnaryOperator<Object> conversion) {
        if (elements instanceof SpilledElements spilled)
            return new ArrayValue(dimensions, spilled.map(conversion));
        var converted = new ArrayList<@Nullable Object>(size());
        long bytes = 0;
        for (Object element : elements) {
            converted.add(element == null ? null : conversion.apply(element));
            bytes += Values.sizeBytes(converted.getLast());
            ValueLimits.checkHeap(bytes);
        }
        return new ArrayValue(dimensions, converted);
    }

    /// The element, or NULL outside the bounds.
    public @Nullable Object get(long... subscripts) {
        int index = indexOf(subscripts);
        return index < 0 ? null : elements.get(index);
    }

    /// A copy with this element. An array of one dimension grows as needed, with NULLs in the gap.
    public ArrayValue with(long[] subscripts, @Nullable Object element) {
        var changed = new ArrayList<@Nullable Object>(elements);
        if (changed.isEmpty()) {
            changed.add(element);
            return new ArrayValue(
                    Arrays.stream(subscripts).mapToObj(at -> new Dimension((int) at, 1)).toList(),
                    changed);
        }
        if (subscripts.length != dimensions.size())
            throw new SqlException(
                    SqlState.ARRAY_SUBSCRIPT_ERROR, "wrong number of array subscripts");
        int index = indexOf(subscripts);
        if (index < 0) return extendedTo(subscripts[0]).with(subscripts, element);
        changed.set(index, element);
        return new ArrayValue(dimensions, changed);
    }

    private ArrayValue extendedTo(long subscript) {
        if (dimensions.size() > 1)
            throw new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, "array subscript out of range");
        long lower = Math.min(subscript, lowerBound());
        long upper = Math.max(subscript, dimensions.getFirst().upper());
        ValueLimits.checkElements(upper - lower + 1);
        var extended = new ArrayList<@Nullable Object>();
        for (long at = lower; at <= upper; at++) extended.add(get(at));
        return startingAt((int) lower, extended);
    }

    /// The part between the inclusive bounds. A `null` bound is open.
    public ArrayValue slice(@Nullable Long[] lower, @Nullable Long[] upper) {
        if (lower.length > dimensions.size()) return EMPTY;
        var ranges = new ArrayList<>(dimensions);
        for (int i = 0; i < lower.length; i++) {
            long from =
                    Math.max(
                            ranges.get(i).lower,
                            Objects.requireNonNullElse(lower[i], Long.MIN_VALUE));
            long to =
                    Math.min(
                            ranges.get(i).upper(),
                            Objects.requireNonNullElse(upper[i], Long.MAX_VALUE));
            if (from > to) return EMPTY;
            ranges.set(i, new Dimension((int) from, (int) (to - from + 1)));
        }
        var selected = new ArrayList<@Nullable Object>();
        collect(ranges, new long[ranges.size()], 0, selected);
        return new ArrayValue(
                ranges.stream().map(range -> new Dimension(1, range.length)).toList(), selected);
    }

    private void collect(List<Dimension> ranges, long[] at, int depth, List<@Nullable Object> out) {
        if (depth == at.length) {
            out.add(get(at));
            return;
        }
        for (int i = ranges.get(depth).lower; i <= ranges.get(depth).upper(); i++) {
            at[depth] = i;
            collect(ranges, at, depth + 1, out);
        }
    }

    private int indexOf(long[] subscripts) {
        if (elements.isEmpty() || subscripts.length != dimensions.size()) return -1;
        int index = 0;
        for (int i = 0; i < subscripts.length; i++) {
            Dimension dimension = dimensions.get(i);
            if (subscripts[i] < dimension.lower || subscripts[i] > dimension.upper()) return -1;
            index = index * dimension.length + (int) (subscripts[i] - dimension.lower);
        }
        return index;
    }
}
