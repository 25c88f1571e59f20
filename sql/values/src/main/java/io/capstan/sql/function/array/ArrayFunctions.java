package io.capstan.sql.function.array;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.CompositeText;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.ValueLimits;
import io.capstan.sql.type.Values;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Measures, searches and lists arrays.
public final class ArrayFunctions {
    private ArrayFunctions() {}

    public static void register(FunctionRegistry registry) {
        registry.scalar("cardinality(anyarray) int4", a -> (long) a.array(0).size());
        registry.scalar(
                "array_ndims(anyarray) int4",
                a -> a.array(0).size() == 0 ? null : (long) a.array(0).dimensions().size());
        registry.scalar(
                "array_dims(anyarray) text",
                a -> a.array(0).size() == 0 ? null : CompositeText.bounds(a.array(0)));
        registry.scalar(
                "array_length(anyarray, int4) int4",
                a -> dimension(a).map(found -> (long) found.length()).orElse(null));
        registry.scalar(
                "array_lower(anyarray, int4) int4",
                a -> dimension(a).map(found -> (long) found.lower()).orElse(null));
        registry.scalar(
                "array_upper(anyarray, int4) int4",
                a -> dimension(a).map(found -> (long) found.upper()).orElse(null));
        registry.scalar(
                "@>(anyarray, anyarray) bool", a -> countFound(a, 0, 1) == a.array(1).size());
        registry.scalar(
                "<@(anyarray, anyarray) bool", a -> countFound(a, 1, 0) == a.array(0).size());
        registry.scalar("&&(anyarray, anyarray) bool", a -> countFound(a, 0, 1) > 0);
        registry.scalar(
                "width_bucket(anycompatible, anycompatiblearray) int4", ArrayFunctions::bucket);
        FunctionRegistry withNulls = registry.acceptingNulls();
        withNulls.scalar(
                "array_position(anycompatiblearray, anycompatible, int4?) int4",
                a -> a.isNull(0) ? null : positions(a).findFirst().orElse(null));
        withNulls.scalar(
                "array_positions(anycompatiblearray, anycompatible) int4[]",
                a -> a.isNull(0) ? null : ArrayValue.of(positions(a).toList()));
        withNulls
                .stable()
                .scalar(
                        "array_to_string(anyarray, text, text?) text",
                        a -> a.isNull(0) || a.isNull(1) ? null : join(a));
        registry.setReturning("unnest(anyarray) anyelement", a -> a.array(0).elements().iterator());
        registry.setReturning(
                "generate_subscripts(anyarray, int4, bool?) int4", ArrayFunctions::subscripts);
        registry.setReturning(
                "_pg_expandarray(anyarray) (x anyelement, n int4)", ArrayFunctions::numbered);
    }

    /// Whether an element is the second argument, where NULL equals NULL.
    static boolean isWanted(Arguments a, @Nullable Object element) {
        return Values.compareNullsLast(a.type(1), element, a.nullable(1)) == 0;
    }

    private static Optional<ArrayValue.Dimension> dimension(Arguments a) {
        return a.int4(1) < 1
                ? Optional.empty()
                : a.array(0).dimensions().stream().skip(a.int8(1) - 1).findFirst();
    }

    /// Counts the elements of one argument that are in the other. NULL is never found.
    private static int countFound(Arguments a, int searched, int wanted) {
        SqlType type = a.type(0).element();
        Values.requireComparable(type);
        var present = new LinkedHashSet<Object>();
        for (Object element : a.array(searched).elements())
            present.add(Values.hashKey(type, element));
        int count = 0;
        for (Object element : a.array(wanted).elements()) {
            if (element != null && present.contains(Values.hashKey(type, element))) count++;
        }
        return count;
    }

    private static Stream<Long> positions(Arguments a) {
        ArrayValue array = a.array(0);
        if (array.dimensions().size() > 1)
            throw SqlException.unsupported("searching for elements in multidimensional arrays");
        if (a.count() > 2 && a.isNull(2))
            throw new SqlException(
                    SqlState.NULL_VALUE_NOT_ALLOWED, "initial position must not be null");
        long first = array.lowerBound();
        return LongStream.range(
                        Math.max(first, a.int4Or(2, Integer.MIN_VALUE)), first + array.size())
                .filter(at -> isWanted(a, array.get(at)))
                .boxed();
    }

    /// The number of thresholds up to the value, if they are sorted.
    private static long bucket(Arguments a) {
        List<@Nullable Object> thresholds = a.array(1).elements();
        if (a.array(1).dimensions().size() > 1)
            throw new SqlException(
                    SqlState.ARRAY_SUBSCRIPT_ERROR, "thresholds must be one-dimensional array");
        if (thresholds.stream().anyMatch(Objects::isNull))
            throw new SqlException(
                    SqlState.NULL_VALUE_NOT_ALLOWED, "thresholds array must not contain NULLs");
        int low = 0;
        for (int high = thresholds.size(); low < high; ) {
            int middle = (low + high) / 2;
            if (Values.compareNullsLast(a.type(0), a.value(0), thresholds.get(middle)) < 0)
                high = middle;
            else low = middle + 1;
        }
        return low;
    }

    private static String join(Arguments a) {
        var out = new StringJoiner(a.text(1));
        for (Object element : a.array(0).elements()) {
            if (element != null)
                out.add(TextFormat.format(a.type(0).element(), element, a.context()));
            else if (a.has(2)) out.add(a.text(2));
            ValueLimits.reserveLength(out.length(), a.context());
        }
        return out.toString();
    }

    private static Iterator<Long> subscripts(Arguments a) {
        ArrayValue.Dimension range = dimension(a).orElse(new ArrayValue.Dimension(1, 0));
        boolean reversed = a.has(2) && a.bool(2);
        return LongStream.range(0, range.length())
                .map(i -> reversed ? range.upper() - i : range.lower() + i)
                .iterator();
    }

    private static Iterator<RecordValue> numbered(Arguments a) {
        ArrayValue array = a.array(0);
        return IntStream.range(0, array.size())
                .mapToObj(i -> a.record(array.elements().get(i), i + 1L))
                .iterator();
    }
}
