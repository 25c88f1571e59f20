package io.capstan.sql.function.math;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Numerics;

/// Refuses arguments for which roots, logarithms and powers have no real result.
final class DomainChecks {
    private DomainChecks() {}

    static <N extends Number> N ofRoot(N x) {
        if (Numerics.signum(x) < 0)
            throw invalidPower("cannot take square root of a negative number");
        return x;
    }

    static <N extends Number> N ofLogarithm(N x) {
        int sign = Numerics.signum(x);
        if (sign <= 0)
            throw new SqlException(
                    SqlState.INVALID_ARGUMENT_FOR_LOG,
                    "cannot take logarithm of " + (sign == 0 ? "zero" : "a negative number"));
        return x;
    }

    static void checkPower(Number base, Number exponent, boolean integerExponent) {
        if (Numerics.signum(base) == 0 && Numerics.signum(exponent) < 0)
            throw invalidPower("zero raised to a negative power is undefined");
        if (Numerics.signum(base) < 0 && !integerExponent && !Numerics.isNaN(exponent))
            throw invalidPower(
                    "a negative number raised to a non-integer power yields a complex result");
    }

    private static SqlException invalidPower(String message) {
        return new SqlException(SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION, message);
    }
}
