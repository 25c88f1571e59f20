package io.capstan.cql.term;

import io.capstan.core.Bytes;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Numbers;
import io.capstan.cql.type.OrderedBytes;
import io.capstan.cql.type.Scalar;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The running state of `count`, `min`, `max`, `sum` or `avg`. All of them skip nulls.
public final class Aggregate {
    private final String function;
    private final CqlType type;
    private long count;
    private @Nullable Bytes extreme;
    private BigDecimal total = BigDecimal.ZERO;
    private double floatingTotal;

    /// What the additions of `floatingTotal` have lost (Kahan summation).
    private double compensation;

    Aggregate(String function, CqlType type) {
        this.function = function;
        this.type = type;
    }

    static boolean exists(String function) {
        return List.of("count", "min", "max", "sum", "avg").contains(function);
    }

    static boolean needsNumbers(String function) {
        return function.equals("sum") || function.equals("avg");
    }

    public void add(@Nullable Bytes value) {
        if (value == null || (value.isEmpty() && needsNumbers(function))) return;
        count++;
        if (needsNumbers(function)) {
            addNumber(Numbers.read((Scalar) type, value));
        } else if (!function.equals("count")) {
            if (extreme == null
                    || OrderedBytes.compare(type, value, extreme)
                                    * (function.equals("max") ? 1 : -1)
                            > 0) extreme = value;
        }
    }

    private void addNumber(Number number) {
        if (isFloating()) {
            double corrected = number.doubleValue() - compensation;
            double sum = floatingTotal + corrected;
            compensation = Double.isFinite(sum) ? (sum - floatingTotal) - corrected : 0;
            floatingTotal = sum;
        } else if (type == Scalar.DECIMAL && function.equals("avg")) {
            // Cassandra keeps a running mean, whose rounding shows in the result.
            total =
                    total.add(
                            Numbers.bounded(Numbers.exact(number))
                                    .subtract(total)
                                    .divide(BigDecimal.valueOf(count), RoundingMode.HALF_EVEN));
        } else {
            total = total.add(Numbers.bounded(Numbers.exact(number)));
        }
    }

    @Nullable Bytes result() {
        if (function.equals("count")) return Bytes.ofLong(count);
        if (!needsNumbers(function)) return extreme;
        long divisor = function.equals("avg") ? Math.max(count, 1) : 1;
        if (isFloating())
            return Numbers.of((Scalar) type, (floatingTotal + compensation) / divisor);
        return Numbers.of(
                (Scalar) type,
                type == Scalar.DECIMAL
                        ? total
                        : total.toBigInteger().divide(BigInteger.valueOf(divisor)));
    }

    private boolean isFloating() {
        return type == Scalar.FLOAT || type == Scalar.DOUBLE;
    }
}
