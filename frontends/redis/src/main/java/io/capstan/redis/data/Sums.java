package io.capstan.redis.data;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import java.math.BigDecimal;

/// The arithmetic of the commands that increment a string or a field.
public final class Sums {
    private Sums() {}

    public static long of(long one, long other) {
        try {
            return Math.addExact(one, other);
        } catch (ArithmeticException _) {
            throw RedisError.of("increment or decrement would overflow");
        }
    }

    public static Bytes ofDecimals(Bytes one, Bytes other) {
        BigDecimal first = Numbers.exact(one);
        BigDecimal second = Numbers.exact(other);
        if (first != null && second != null) return Numbers.printSum(first, second);
        boolean areNumbers =
                (first != null || Double.isInfinite(Numbers.decimal(one)))
                        && (second != null || Double.isInfinite(Numbers.decimal(other)));
        throw areNumbers
                ? RedisError.of("increment would produce NaN or Infinity")
                : RedisError.notAFloat();
    }
}
