package io.capstan.sql.function.range;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.function.aggregate.FoldingAggregate;
import io.capstan.sql.type.Range;
import io.capstan.sql.type.RangeBound;
import io.capstan.sql.type.RangeSet;
import io.capstan.sql.type.RangeTypes;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Registers what PostgreSQL's manual lists in 9.20. Ranges and multiranges share their code,
/// because both are a [RangeSet].
public final class RangeFunctions {
    private static final List<String> BOTH = List.of("anyrange", "anymultirange");

    private RangeFunctions() {}

    public static void register(FunctionRegistry registry) {
        RangeTypes.builtIn().forEach(type -> registerConstructors(registry, type));
        registerRelations(registry);
        registerSetOperations(registry);
        FunctionRegistry both = registry.forTypes("anyrange", "anymultirange");
        both.scalar("@>(T, anyelement) bool", a -> set(a, 0).containsValue(a.value(1)));
        both.scalar("<@(anyelement, T) bool", a -> set(a, 1).containsValue(a.value(0)));
        registry.scalar(
                "range_contains_elem(anyrange, anyelement) bool",
                a -> set(a, 0).containsValue(a.value(1)));
        registry.scalar(
                "multirange_contains_elem(anymultirange, anyelement) bool",
                a -> set(a, 0).containsValue(a.value(1)));
        registry.scalar(
                "elem_contained_by_range(anyelement, anyrange) bool",
                a -> set(a, 1).containsValue(a.value(0)));
        registry.scalar(
                "elem_contained_by_multirange(anyelement, anymultirange) bool",
                a -> set(a, 1).containsValue(a.value(0)));
        both.scalar("isempty(T) bool", a -> set(a, 0).isEmpty());
        registerBound(both, "lower", RangeSet::lower);
        registerBound(both, "upper", RangeSet::upper);
        registry.scalar("multirange(anyrange) anymultirange", a -> a.value(0));
        registry.setReturning(
                "unnest(anymultirange) anyrange",
                a -> set(a, 0).ranges().stream().map(set(a, 0)::only).iterator());
        both.aggregate("range_agg(T) anymultirange", RangeUnion::new);
        both.aggregate(
                "range_intersect_agg(T) T",
                FoldingAggregate.of(RangeSet.class, (common, a) -> common.intersection(set(a, 0))));
    }

    private static void registerConstructors(FunctionRegistry registry, SqlType type) {
        SqlType element = RangeTypes.elementOf(type);
        String multirange = RangeTypes.multirangeOf(type).name();
        FunctionRegistry ofElements = registry.acceptingNulls().forTypes(element.name());
        ofElements.scalar(type.name() + "(T, T) " + type.name(), a -> range(type, a));
        ofElements.scalar(type.name() + "(T, T, text) " + type.name(), a -> range(type, a));
        FunctionRegistry ofRanges = registry.forTypes(type.name());
        ofRanges.scalar(multirange + "() " + multirange, a -> multirange(type, a));
        ofRanges.acceptingNulls()
                .scalar(multirange + "(T...) " + multirange, a -> multirange(type, a));
    }

    public static RangeSet range(SqlType type, Arguments a) {
        if (a.count() == 3 && a.isNull(2))
            throw new SqlException(
                    SqlState.DATA_EXCEPTION, "range constructor flags argument must not be null");
        String flags = a.textOr(2, "[)");
        if (!List.of("[)", "[]", "()", "(]").contains(flags))
            throw new SqlException(SqlState.SYNTAX_ERROR, "invalid range bound flags")
                    .withHint("Valid values are \"[]\", \"[)\", \"(]\", and \"()\".");
        return RangeTypes.range(
                type,
                new RangeBound(a.nullable(0), flags.startsWith("["), true),
                new RangeBound(a.nullable(1), flags.endsWith("]"), false));
    }

    public static @Nullable RangeSet multirange(SqlType type, Arguments a) {
        if (a.count() == 1 && a.isNull(0)) return null;
        var ranges = new ArrayList<Range>();
        for (int i = 0; i < a.count(); i++) {
            if (a.isNull(i))
                throw new SqlException(
                        SqlState.NULL_VALUE_NOT_ALLOWED,
                        "multirange values cannot contain null members");
            ranges.addAll(set(a, i).ranges());
        }
        return RangeSet.of(RangeTypes.elementOf(type), ranges);
    }

    private static void registerRelations(FunctionRegistry registry) {
        relation(registry, "@>", "contains", RangeSet::contains);
        relation(registry, "<@", "contained_by", (a, b) -> b.contains(a));
        relation(registry, "&&", "overlaps", (a, b) -> !a.intersection(b).isEmpty());
        position(registry, "<<", "before", (a, b) -> a.upper().compare(a.element(), b.lower()) < 0);
        position(registry, ">>", "after", (a, b) -> a.lower().compare(a.element(), b.upper()) > 0);
        position(
                registry,
                "&<",
                "overleft",
                (a, b) -> a.upper().compare(a.element(), b.upper()) <= 0);
        position(
                registry,
                "&>",
                "overright",
                (a, b) -> a.lower().compare(a.element(), b.lower()) >= 0);
        position(
                registry,
                "-|-",
                "adjacent",
                (a, b) ->
                        a.upper().touches(a.element(), b.lower())
                                || b.upper().touches(a.element(), a.lower()));
    }

    private static void position(
            FunctionRegistry registry,
            String symbol,
            String name,
            BiPredicate<RangeSet, RangeSet> holds) {
        relation(
                registry, symbol, name, (a, b) -> !a.isEmpty() && !b.isEmpty() && holds.test(a, b));
    }

    private static void relation(
            FunctionRegistry registry,
            String symbol,
            String name,
            BiPredicate<RangeSet, RangeSet> holds) {
        FunctionBody.Scalar body = a -> holds.test(set(a, 0), set(a, 1));
        for (String left : BOTH) {
            for (String right : BOTH) {
                String function =
                        (left + "_" + name + "_" + right)
                                .replace("any", "")
                                .replaceFirst("^(range_.*)_range$", "$1");
                registry.scalar(symbol + "(" + left + ", " + right + ") bool", body);
                registry.scalar(function + "(" + left + ", " + right + ") bool", body);
            }
        }
    }

    private static void registerSetOperations(FunctionRegistry registry) {
        operation(registry, "+", "union", RangeSet::union);
        operation(registry, "-", "minus", RangeSet::minus);
        operation(registry, "*", "intersect", RangeSet::intersection);
        registry.scalar(
                "range_merge(anyrange, anyrange) anyrange", a -> set(a, 0).union(set(a, 1)).span());
        registry.scalar("range_merge(anymultirange) anyrange", a -> set(a, 0).span());
    }

    private static void operation(
            FunctionRegistry registry,
            String symbol,
            String name,
            BinaryOperator<RangeSet> operation) {
        FunctionBody.Scalar body =
                a -> {
                    RangeSet result = operation.apply(set(a, 0), set(a, 1));
                    if (result.ranges().size() > 1 && RangeTypes.isRange(a.type(0)))
                        throw new SqlException(
                                SqlState.DATA_EXCEPTION,
                                "result of range "
                                        + name.replace("minus", "difference")
                                        + " would not be contiguous");
                    return result;
                };
        for (String type : BOTH) {
            registry.forTypes(type).scalar(symbol + "(T, T) T", body);
            registry.forTypes(type).scalar(type.replace("any", "") + "_" + name + "(T, T) T", body);
        }
    }

    private static void registerBound(
            FunctionRegistry both, String name, Function<RangeSet, RangeBound> bound) {
        both.scalar(
                name + "(T) anyelement",
                a -> set(a, 0).isEmpty() ? null : bound.apply(set(a, 0)).value());
        both.scalar(
                name + "_inc(T) bool",
                a -> !set(a, 0).isEmpty() && bound.apply(set(a, 0)).isInclusive());
        both.scalar(
                name + "_inf(T) bool",
                a -> !set(a, 0).isEmpty() && bound.apply(set(a, 0)).value() == null);
    }

    private static RangeSet set(Arguments a, int index) {
        return (RangeSet) a.value(index);
    }
}
