package io.capstan.sql.function.aggregate;

import io.capstan.sql.function.AggregateState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.BitString;
import io.capstan.sql.type.Texts;
import io.capstan.sql.type.Values;
import io.capstan.sql.type.number.Floats;
import io.capstan.sql.type.number.Numerics;
import io.capstan.sql.type.time.Interval;
import org.jspecify.annotations.Nullable;

/// Registers the aggregate functions. All but `count` give NULL for no rows.
public final class Aggregates {
    /// Counts rows.
    private static final class Count implements AggregateState {
        private long count;

        @Override
        public void add(Arguments row) {
            count++;
        }

        @Override
        public Object result() {
            return count;
        }

        @Override
        public boolean isMergeable() {
            return true;
        }

        @Override
        public @Nullable Object[] partial() {
            return new Object[] {count};
        }

        @Override
        public void merge(Arguments partial) {
            count += partial.int8(0);
        }
    }

    private Aggregates() {}

    public static void register(FunctionRegistry registry) {
        registry.aggregate("count(any?) int8", Count::new);
        FunctionRegistry ordered =
                registry.forTypes(
                        "int2",
                        "int4",
                        "int8",
                        "numeric",
                        "float4",
                        "float8",
                        "oid",
                        "text",
                        "bpchar",
                        "tid",
                        "date",
                        "time",
                        "timestamp",
                        "timestamptz",
                        "interval",
                        "timetz",
                        "money",
                        "pg_lsn",
                        "anyenum",
                        "citext",
                        "inet",
                        "anyarray");
        ordered.aggregate(
                "min(T) T", FoldingAggregate.of(Object.class, (min, a) -> extreme(min, a, -1)));
        ordered.aggregate(
                "max(T) T", FoldingAggregate.of(Object.class, (max, a) -> extreme(max, a, 1)));
        registry.aggregate(
                "bool_and(bool) bool",
                FoldingAggregate.of(Boolean.class, (all, a) -> all && a.bool(0)));
        registry.aggregate(
                "bool_or(bool) bool",
                FoldingAggregate.of(Boolean.class, (any, a) -> any || a.bool(0)));
        registry.alias("every", "bool_and");
        FunctionRegistry integers = registry.forTypes("int2", "int4", "int8");
        integers.aggregate(
                "bit_and(T) T", FoldingAggregate.of(Long.class, (bits, a) -> bits & a.int8(0)));
        integers.aggregate(
                "bit_or(T) T", FoldingAggregate.of(Long.class, (bits, a) -> bits | a.int8(0)));
        integers.aggregate(
                "bit_xor(T) T", FoldingAggregate.of(Long.class, (bits, a) -> bits ^ a.int8(0)));
        for (BitString.Operation operation : BitString.Operation.values())
            registry.aggregate(
                    "bit_" + Texts.lower(operation.name()) + "(bit) bit",
                    FoldingAggregate.of(
                            BitString.class,
                            (bits, a) -> bits.combine(operation, (BitString) a.value(0))));
        registerSums(registry);
        Variances.register(registry);
        Regressions.register(registry);
        CollectingAggregates.register(registry.acceptingNulls());
    }

    private static void registerSums(FunctionRegistry registry) {
        FoldingAggregate<Number> exact =
                FoldingAggregate.of(
                        Number.class,
                        (sum, a) -> Numerics.add(Numerics.of(sum), Numerics.of(a.number(0))));
        FoldingAggregate<Number> floats =
                FoldingAggregate.of(
                                Number.class,
                                (sum, a) -> Floats.add(sum.doubleValue(), a.float8(0)))
                        .inRowOrder();
        FoldingAggregate<Interval> intervals =
                FoldingAggregate.of(Interval.class, (sum, a) -> sum.plus(a.interval(0)))
                        .inRowOrder();
        registry.forTypes("int2", "int4")
                .aggregate(
                        "sum(T) int8",
                        FoldingAggregate.of(Long.class, (sum, a) -> sum + a.int8(0)));
        registry.forTypes("int8", "numeric")
                .aggregate("sum(T) numeric", exact.finishedBy((sum, _) -> Numerics.of(sum)));
        registry.aggregate(
                "sum(float4) float4",
                FoldingAggregate.of(Float.class, (sum, a) -> Floats.toFloat(sum + a.float8(0)))
                        .inRowOrder());
        registry.aggregate("sum(float8) float8", floats);
        registry.aggregate("sum(interval) interval", intervals);
        registry.forTypes("int2", "int4", "int8", "numeric")
                .aggregate(
                        "avg(T) numeric",
                        exact.finishedBy((sum, count) ->
                                Numerics.divide(Numerics.of(sum), Numerics.of(count))));
        registry.forTypes("float4", "float8")
                .aggregate(
                        "avg(T) float8",
                        floats.finishedBy((sum, count) -> (sum.doubleValue() + 0.0) / count));
        registry.aggregate(
                "avg(interval) interval",
                intervals.finishedBy((sum, count) -> sum.dividedBy(count.doubleValue())));
    }

    private static Object extreme(Object best, Arguments row, int direction) {
        return Integer.signum(Values.compare(row.type(0), best, row.value(0))) == direction
                ? best
                : row.value(0);
    }
}
