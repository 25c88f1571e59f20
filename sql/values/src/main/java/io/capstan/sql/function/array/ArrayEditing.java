package io.capstan.sql.function.array;

import static java.util.Objects.requireNonNull;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.ArrayValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Builds arrays from other arrays and elements.
public final class ArrayEditing {
    private ArrayEditing() {}

    public static void register(FunctionRegistry registry) {
        FunctionRegistry withNulls = registry.acceptingNulls().forTypes("anycompatiblearray");
        withNulls.scalar(
                "array_append(T, anycompatible) T",
                a -> edit(flatOrEmpty(a, 0), elements -> elements.add(a.nullable(1))));
        withNulls.scalar(
                "array_prepend(anycompatible, T) T",
                a -> edit(flatOrEmpty(a, 1), elements -> elements.add(0, a.nullable(0))));
        withNulls.scalar(
                "array_cat(T, T) T",
                a ->
                        a.isNull(0)
                                ? a.nullable(1)
                                : a.isNull(1) ? a.value(0) : concatenate(a.array(0), a.array(1)));
        for (String name : List.of("array_append", "array_prepend", "array_cat"))
            registry.alias("||", name);
        withNulls.scalar("array_remove(T, anycompatible) T", a -> a.isNull(0) ? null : remove(a));
        withNulls.scalar(
                "array_replace(T, anycompatible, anycompatible) T",
                a -> a.isNull(0) ? null : replace(a));
        withNulls.scalar("array_fill(anyelement, int4[], int4[]?) anyarray", ArrayEditing::fill);
        registry.scalar("trim_array(anyarray, int4) anyarray", a -> trim(a.array(0), a.int8(1)));
    }

    private static ArrayValue flatOrEmpty(Arguments a, int index) {
        if (a.isNull(index)) return ArrayValue.EMPTY;
        if (a.array(index).dimensions().size() > 1)
            throw new SqlException(
                    SqlState.DATA_EXCEPTION, "argument must be empty or one-dimensional array");
        return a.array(index);
    }

    private static ArrayValue edit(ArrayValue array, Consumer<List<@Nullable Object>> change) {
        var elements = new ArrayList<@Nullable Object>(array.elements());
        change.accept(elements);
        return ArrayValue.startingAt(array.lowerBound(), elements);
    }

    /// An array with one dimension less than the other counts as one slice of it.
    private static ArrayValue concatenate(ArrayValue a, ArrayValue b) {
        if (a.size() == 0 || b.size() == 0) return a.size() == 0 ? b : a;
        ArrayValue deeper = b.dimensions().size() > a.dimensions().size() ? b : a;
        var dimensions = new ArrayList<>(sliceShape(deeper));
        int length = countSlices(a, dimensions) + countSlices(b, dimensions);
        dimensions.addFirst(new ArrayValue.Dimension(deeper.lowerBound(), length));
        var elements = new ArrayList<@Nullable Object>(a.elements());
        elements.addAll(b.elements());
        return new ArrayValue(dimensions, elements);
    }

    private static int countSlices(ArrayValue array, List<ArrayValue.Dimension> shape) {
        if (array.dimensions().equals(shape)) return 1;
        if (sliceShape(array).equals(shape)) return array.dimensions().getFirst().length();
        throw new SqlException(
                SqlState.ARRAY_SUBSCRIPT_ERROR, "cannot concatenate incompatible arrays");
    }

    private static List<ArrayValue.Dimension> sliceShape(ArrayValue array) {
        return array.dimensions().subList(1, array.dimensions().size());
    }

    private static ArrayValue remove(Arguments a) {
        if (a.array(0).dimensions().size() > 1)
            throw SqlException.unsupported("removing elements from multidimensional arrays");
        return edit(
                a.array(0),
                elements -> elements.removeIf(element -> ArrayFunctions.isWanted(a, element)));
    }

    private static ArrayValue replace(Arguments a) {
        var elements = new ArrayList<@Nullable Object>();
        for (Object element : a.array(0).elements())
            elements.add(ArrayFunctions.isWanted(a, element) ? a.nullable(2) : element);
        return new ArrayValue(a.array(0).dimensions(), elements);
    }

    private static ArrayValue fill(Arguments a) {
        int[] lengths = shape(a, 1);
        int[] lowers = a.count() > 2 ? shape(a, 2) : IntStream.of(lengths).map(_ -> 1).toArray();
        if (lowers.length != lengths.length)
            throw wrongShape("Low bound array has different size than dimensions array.");
        var dimensions = new ArrayList<ArrayValue.Dimension>();
        for (int i = 0; i < lengths.length; i++)
            dimensions.add(new ArrayValue.Dimension(lowers[i], lengths[i]));
        return new ArrayValue(
                dimensions,
                Collections.<@Nullable Object>nCopies(
                        ArrayValue.elementCount(dimensions), a.nullable(0)));
    }

    private static int[] shape(Arguments a, int index) {
        if (a.isNull(index))
            throw new SqlException(
                    SqlState.NULL_VALUE_NOT_ALLOWED,
                    "dimension array or low bound array cannot be null");
        if (a.array(index).dimensions().size() > 1)
            throw wrongShape("Dimension array must be one dimensional.");
        if (a.array(index).elements().stream().anyMatch(Objects::isNull))
            throw new SqlException(
                    SqlState.NULL_VALUE_NOT_ALLOWED, "dimension values cannot be null");
        return a.array(index).elements().stream()
                .mapToInt(number -> ((Long) requireNonNull(number)).intValue())
                .toArray();
    }

    private static SqlException wrongShape(String detail) {
        return new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, "wrong number of array subscripts")
                .withDetail(detail);
    }

    private static ArrayValue trim(ArrayValue array, long count) {
        int length = array.size() == 0 ? 0 : array.dimensions().getFirst().length();
        if (count < 0 || count > length)
            throw new SqlException(
                    SqlState.ARRAY_SUBSCRIPT_ERROR,
                    "number of elements to trim must be between 0 and " + length);
        return array.slice(
                new @Nullable Long[] {null},
                new @Nullable Long[] {length - count + array.lowerBound() - 1});
    }
}
