package io.capstan.redis.data;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Database;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/// Picks random members of a hash, set or sorted set by their ranks, so each is equally likely.
///
/// @param at gives the member with a rank
/// @param all gives all members in their order
public record RandomPicks<T>(
        Database database, long size, LongFunction<T> at, Supplier<List<T>> all) {
    /// What an empty string takes in a reply.
    private static final int MIN_REPLY_BYTES = 6;

    private static final int PICK_UNITS = 4;

    /// The words of `HRANDFIELD` or `ZRANDMEMBER` after the key.
    public record Request(long count, boolean hasValues) {
        public static Request of(Call call, String option) {
            long count = Counts.signed(call, 2);
            if (call.size() == 3) return new Request(count, false);
            if (call.size() > 4 || !call.word(3).equals(option)) throw RedisError.syntax();
            if (Math.abs(count) > Long.MAX_VALUE / 2) throw RedisError.of("value is out of range");
            return new Request(count, true);
        }
    }

    /// Null if there is no member.
    public Reply one(Function<T, Bytes> name) {
        return size == 0 ? Reply.NULL : Reply.of(name.apply(at.apply(below(size))));
    }

    /// At most `count` different members. A negative count gives so many, and may repeat them.
    public List<T> some(long count) {
        if (count >= size || size == 0) return all.get();
        long wanted = Math.abs(count);
        database.requireReplyFits(Math.min(wanted, Integer.MAX_VALUE) * MIN_REPLY_BYTES);
        database.spend(wanted * PICK_UNITS);
        database.holdObjects(wanted);
        List<T> picks = new ArrayList<>();
        // The shuffle of Fisher and Yates, which here stores only the ranks that it has moved.
        Map<Long, Long> moved = new TreeMap<>();
        for (long i = 0; i < wanted; i++) {
            long rank = count < 0 ? below(size) : i + below(size - i);
            picks.add(at.apply(moved.getOrDefault(rank, rank)));
            if (count > 0) moved.put(rank, moved.getOrDefault(i, i));
        }
        return picks;
    }

    private long below(long bound) {
        return Long.remainderUnsigned(database.random(), bound);
    }
}
