package io.capstan.sql.function.aggregate;

import io.capstan.sql.function.AggregateState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.Values;
import io.capstan.sql.type.number.Floats;
import io.capstan.sql.type.number.Numerics;
import io.capstan.sql.type.number.Powers;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Variance and standard deviation, of a sample and of a population.
final class Variances {
    /// A sample divides by one less than its count; a standard deviation is the variance's root.
    private record Variant(String name, int lostDegrees, boolean takesRoot) {}

    private static final List<Variant> VARIANTS =
            List.of(
                    new Variant("var_pop", 0, false),
                    new Variant("var_samp", 1, false),
                    new Variant("stddev_pop", 0, true),
                    new Variant("stddev_samp", 1, true));

    private Variances() {}

    static void register(FunctionRegistry registry) {
        for (Variant variant : VARIANTS) {
            registry.forTypes("int2", "int4", "int8", "numeric")
                    .aggregate(variant.name + "(T) numeric", () -> new ExactVariance(variant));
            registry.forTypes("float4", "float8")
                    .aggregate(variant.name + "(T) float8", () -> new FloatVariance(variant));
        }
        registry.alias("variance", "var_samp");
        registry.alias("stddev", "stddev_samp");
    }

    /// Keeps the sum and the sum of squares without rounding.
    private static final class ExactVariance implements AggregateState {
        private final Variant variant;
        private long count;
        private BigDecimal sum = BigDecimal.ZERO;
        private BigDecimal squares = BigDecimal.ZERO;
        private boolean finite = true;

        ExactVariance(Variant variant) {
            this.variant = variant;
        }

        @Override
        public void add(Arguments row) {
            count++;
            if (Numerics.of(row.number(0)) instanceof BigDecimal x) {
                sum = sum.add(x);
                squares = squares.add(x.multiply(x));
            } else {
                finite = false;
            }
        }

        @Override
        public @Nullable Object result() {
            if (count <= variant.lostDegrees) return null;
            if (!finite) return Double.NaN;
            BigDecimal n = BigDecimal.valueOf(count);
            BigDecimal spread = n.multiply(squares).subtract(sum.multiply(sum));
            if (spread.signum() <= 0) return BigDecimal.ZERO;
            Number variance =
                    Numerics.divide(
                            spread, n.multiply(BigDecimal.valueOf(count - variant.lostDegrees)));
            return variant.takesRoot && variance instanceof BigDecimal square
                    ? Powers.sqrt(square, square.scale())
                    : variance;
        }

        @Override
        public boolean isMergeable() {
            return true;
        }

        @Override
        public @Nullable Object[] partial() {
            return new Object[] {count, sum, squares, finite};
        }

        @Override
        public void merge(Arguments partial) {
            count += partial.int8(0);
            sum = sum.add((BigDecimal) partial.number(1));
            squares = squares.add((BigDecimal) partial.number(2));
            finite &= partial.bool(3);
        }

        @Override
        public long sizeBytes() {
            return Values.sizeBytes(sum) + Values.sizeBytes(squares);
        }
    }

    /// Sums the squared deviations as Youngs and Cramer do, which avoids cancellation.
    private static final class FloatVariance implements AggregateState {
        private final Variant variant;
        private double count;
        private double sum;
        private double deviations;

        FloatVariance(Variant variant) {
            this.variant = variant;
        }

        @Override
        public void add(Arguments row) {
            double x = row.float8(0);
            count++;
            sum = Floats.add(sum, x);
            double distance = x * count - sum;
            if (!Double.isFinite(sum)) deviations = Double.NaN;
            else if (count > 1)
                deviations =
                        Floats.check(
                                deviations + distance * distance / (count * (count - 1)),
                                false,
                                true);
        }

        @Override
        public @Nullable Object result() {
            if (count <= variant.lostDegrees) return null;
            double variance = deviations / (count - variant.lostDegrees);
            return variant.takesRoot ? Math.sqrt(variance) : variance;
        }
    }
}
