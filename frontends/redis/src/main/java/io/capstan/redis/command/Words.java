package io.capstan.redis.command;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Texts;
import java.util.List;
import java.util.OptionalLong;

/// The words of a command. The first is its name.
public class Words {
    private final List<Bytes> words;

    public Words(List<Bytes> words) {
        this.words = words;
    }

    public final int size() {
        return words.size();
    }

    /// A missing word is a syntax error, so an option can ask for its operand.
    public final Bytes get(int at) {
        if (at >= words.size()) throw RedisError.syntax();
        return words.get(at);
    }

    /// The words from `at` on.
    public final List<Bytes> from(int at) {
        return words.subList(Math.min(at, words.size()), words.size());
    }

    /// In lower case.
    public final String word(int at) {
        return Texts.word(get(at));
    }

    public final long integer(int at) {
        return Numbers.integer(get(at)).orElseThrow(RedisError::notAnInteger);
    }

    /// An integer of at least `least`. `message` is the error for anything else.
    public final long integer(int at, long least, String message) {
        OptionalLong value = Numbers.integer(get(at));
        if (value.isEmpty() || value.getAsLong() < least) throw RedisError.of(message);
        return value.getAsLong();
    }

    public final double decimal(int at) {
        double value = Numbers.decimal(get(at));
        if (Double.isNaN(value)) throw RedisError.notAFloat();
        return value;
    }

    /// The seconds of a blocking pop, in milliseconds. 0 is no limit.
    public final long timeoutMillis(int at) {
        double millis = Math.ceil(Numbers.decimal(get(at)) * 1000);
        if (Double.isNaN(millis)) throw RedisError.of("timeout is not a float or out of range");
        if (millis < 0) throw RedisError.of("timeout is negative");
        if (millis >= 0x1p63) throw RedisError.of("timeout is out of range");
        return (long) millis;
    }
}
