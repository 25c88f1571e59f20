package io.capstan.sql.function.extension;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.LabelPath;
import io.capstan.sql.type.LabelQuery;
import io.capstan.sql.type.PathPattern;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The functions and operators of the extension `ltree`, apart from its comparisons. A test with an
/// array holds if it does for any element.
public final class LtreeFunctions {
    @FunctionalInterface
    private interface PathTest {
        boolean holds(LabelPath path, Object operand, Runnable checkInterrupt);
    }

    private LtreeFunctions() {}

    public static void register(FunctionRegistry registry) {
        PathTest fitsPattern =
                (path, pattern, check) -> ((PathPattern) pattern).matches(path, check);
        addTest(
                registry,
                "@>",
                "<@",
                "ltree",
                (path, other, _) -> ((LabelPath) other).startsWith(path));
        addTest(
                registry,
                "<@",
                "@>",
                "ltree",
                (path, other, _) -> path.startsWith((LabelPath) other));
        addTest(registry, "~", "~", "lquery", fitsPattern);
        addTest(registry, "?", "?", "lquery[]", fitsPattern);
        addTest(
                registry,
                "@",
                "@",
                "ltxtquery",
                (path, query, check) -> ((LabelQuery) query).matches(path, check));
        for (String operands : List.of("ltree, ltree", "ltree, text", "text, ltree"))
            registry.scalar("||(" + operands + ") ltree", a -> path(a, 0).plus(path(a, 1)));
        registry.scalar("text2ltree(text) ltree", a -> path(a, 0));
        registry.scalar("ltree2text(ltree) text", a -> a.formatted(0));
        registry.scalar("nlevel(ltree) int4", a -> (long) path(a, 0).size());
        registry.scalar(
                "subltree(ltree, int4, int4) ltree", a -> slice(path(a, 0), a.int8(1), a.int8(2)));
        registry.scalar("subpath(ltree, int4, int4?) ltree", LtreeFunctions::subpath);
        registry.scalar("index(ltree, ltree, int4?) int4", LtreeFunctions::index);
        registry.scalar("lca(ltree[]) ltree", a -> commonAncestor(each(a.value(0))));
        registry.scalar(
                "lca(ltree, ltree...) ltree",
                a -> commonAncestor(IntStream.range(0, a.count()).mapToObj(a::value).toList()));
        registry.replayable("|| nlevel subltree subpath");
    }

    /// Also with the operands swapped, with `^` before the symbol, which no index serves, and with
    /// `?`, which gives the first such path.
    private static void addTest(
            FunctionRegistry registry,
            String symbol,
            String swapped,
            String operand,
            PathTest test) {
        for (String paths : List.of("ltree", "ltree[]")) {
            for (String prefix : List.of("", "^")) {
                registry.scalar(
                        prefix + symbol + "(" + paths + ", " + operand + ") bool",
                        a -> first(a, 0, test) != null);
                if (!paths.equals(operand))
                    registry.scalar(
                            prefix + swapped + "(" + operand + ", " + paths + ") bool",
                            a -> first(a, 1, test) != null);
            }
        }
        if (!operand.endsWith("[]"))
            registry.scalar(
                    "?" + symbol + "(ltree[], " + operand + ") ltree", a -> first(a, 0, test));
    }

    private static @Nullable Object first(Arguments a, int pathIndex, PathTest test) {
        List<Object> operands = each(a.value(1 - pathIndex));
        for (Object path : each(a.value(pathIndex))) {
            for (Object operand : operands) {
                a.context().checkInterrupt();
                if (test.holds((LabelPath) path, operand, a.context()::checkInterrupt)) return path;
            }
        }
        return null;
    }

    /// The elements of an array, or any other value alone.
    public static List<Object> each(Object value) {
        if (!(value instanceof ArrayValue array)) return List.of(value);
        if (array.dimensions().size() > 1)
            throw new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, "array must be one-dimensional");
        List<Object> elements = new ArrayList<>();
        for (Object element : array.elements()) {
            if (element == null)
                throw new SqlException(
                        SqlState.NULL_VALUE_NOT_ALLOWED, "array must not contain nulls");
            elements.add(element);
        }
        return elements;
    }

    private static LabelPath path(Arguments a, int index) {
        return (LabelPath)
                (a.value(index) instanceof String text
                        ? TextFormat.parse(SqlType.of(TypeKind.LTREE), text, a.context())
                        : a.value(index));
    }

    private static LabelPath slice(LabelPath path, long from, long until) {
        if (from < 0 || from >= path.size() || until < from)
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "invalid positions");
        return path.slice((int) from, (int) Math.min(until, path.size()));
    }

    /// A negative offset or length counts from the end. PostgreSQL 15 lets the offset go round
    /// twice.
    private static LabelPath subpath(Arguments a) {
        LabelPath path = path(a, 0);
        long from = fromEnd(fromEnd(a.int8(1), path), path);
        long length = a.int4Or(2, path.size());
        return slice(path, from, length + (length < 0 ? path.size() : from));
    }

    private static long fromEnd(long offset, LabelPath path) {
        return offset < 0 ? offset + path.size() : offset;
    }

    private static long index(Arguments a) {
        LabelPath path = path(a, 0);
        List<String> wanted = path(a, 1).labels();
        if (wanted.isEmpty()) return -1;
        for (int at = (int) Math.max(0, fromEnd(a.int4Or(2, 0), path));
                at <= path.size() - wanted.size();
                at++) {
            a.context().checkInterrupt();
            if (path.labels().subList(at, at + wanted.size()).equals(wanted)) return at;
        }
        return -1;
    }

    /// No path counts as its own ancestor here.
    private static @Nullable LabelPath commonAncestor(List<Object> paths) {
        if (paths.isEmpty()) return null;
        var first = (LabelPath) paths.getFirst();
        int size =
                paths.stream()
                        .map(LabelPath.class::cast)
                        .mapToInt(path -> Math.min(path.size() - 1, path.sharedLabels(first)))
                        .min()
                        .orElseThrow();
        return size < 0 ? null : first.slice(0, size);
    }
}
