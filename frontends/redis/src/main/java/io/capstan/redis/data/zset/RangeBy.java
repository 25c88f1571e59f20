package io.capstan.redis.data.zset;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.data.Ranks;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.RedisError;
import java.util.function.Function;

/// The three ways to name a range of a sorted set. Each comes down to [Ranks].
enum RangeBy {
    RANK,
    SCORE,
    LEX;

    /// Reads the bounds at once, because their errors come before that of the key's type. A
    /// reversed range has its higher bound first, and counts ranks from the end.
    Function<ScoredSet, Ranks> parse(Call call, int at, boolean isReversed) {
        if (this == RANK) {
            long first = call.integer(at);
            long last = call.integer(at + 1);
            return set -> {
                Ranks ranks = Ranks.between(first, last, set.size());
                return isReversed ? ranks.mirrored(set.size()) : ranks;
            };
        }
        Bound from = bound(call.get(isReversed ? at + 1 : at), false);
        Bound until = bound(call.get(isReversed ? at : at + 1), true);
        return set -> new Ranks(from.rankIn(set), until.rankIn(set));
    }

    private interface Bound {
        long rankIn(ScoredSet set);
    }

    private Bound bound(Bytes word, boolean isUpper) {
        boolean isOpen = !word.isEmpty() && word.at(0) == '(';
        boolean isAfter = isOpen != isUpper;
        if (this == LEX) return lexBound(word, isAfter);
        double score = Numbers.bound(word.slice(isOpen ? 1 : 0, word.length()));
        if (Double.isNaN(score)) throw RedisError.of("min or max is not a float");
        return set -> set.countBelow(score, isAfter);
    }

    private static Bound lexBound(Bytes word, boolean isAfter) {
        int first = word.isEmpty() ? 0 : word.at(0);
        if (first == '-' && word.length() == 1) return _ -> 0;
        if (first == '+' && word.length() == 1) return ScoredSet::size;
        if (first != '(' && first != '[')
            throw RedisError.of("min or max not valid string range item");
        Bytes name = word.slice(1, word.length());
        return set -> set.countBelow(isAfter ? name.concat(Bytes.wrap(new byte[1])) : name);
    }
}
