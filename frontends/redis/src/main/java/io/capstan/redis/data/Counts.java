package io.capstan.redis.data;

import io.capstan.redis.command.Words;
import io.capstan.redis.resp.RedisError;

/// Reads the counts that the commands of several types have, with Redis's errors.
public final class Counts {
    private Counts() {}

    public static long notNegative(Words words, int at) {
        return words.integer(at, 0, "value is out of range, must be positive");
    }

    /// A count whose sign has a meaning, so that it must have an absolute value.
    public static long signed(Words words, int at) {
        if (words.integer(at) != Long.MIN_VALUE) return words.integer(at);
        throw RedisError.of(
                "value is out of range, value must between -"
                        + Long.MAX_VALUE
                        + " and "
                        + Long.MAX_VALUE);
    }

    public static long ofKeys(Words words, int at) {
        return words.integer(at, 1, "numkeys should be greater than 0");
    }

    /// The `LIMIT` of `SINTERCARD` and `ZINTERCARD`, where 0 is none.
    public static long limit(Words words, int at) {
        long limit = words.integer(at, 0, "LIMIT can't be negative");
        return limit == 0 ? Long.MAX_VALUE : limit;
    }
}
