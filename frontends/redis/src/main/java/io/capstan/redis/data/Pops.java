package io.capstan.redis.data;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Call;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Keys;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The pops that take from the first of several lists or sorted sets that exists, and may wait.
///
/// @param start the keyword for the end with the lowest rank
/// @param end the keyword for the other end
public record Pops(Type type, String start, String end, Taker taker) {
    /// Removes up to `count` elements, saves the value, and returns the fields of each element.
    @FunctionalInterface
    public interface Taker {
        List<List<Reply>> take(Database database, Value value, boolean fromEnd, long count);
    }

    /// `BLPOP` and its relatives: the keys, and then the timeout.
    public Command blocking(String name, boolean fromEnd) {
        return waiting(
                Command.frees(name, -3, Keys.range(1, -2, 1), call -> popOne(call, fromEnd)));
    }

    /// `LMPOP` or `ZMPOP`.
    public Command counted(String name) {
        return Command.frees(name, -4, Keys.counted(1, false), call -> popMany(call, false));
    }

    /// `BLMPOP` or `BZMPOP`.
    public Command blockingCounted(String name) {
        return waiting(
                Command.frees(name, -5, Keys.counted(2, false), call -> popMany(call, true)));
    }

    public static Command waiting(Command command) {
        return command.with(Command.Flag.BLOCKS, Command.Flag.CONSUMES);
    }

    /// Whether the word names the end with the highest rank.
    public boolean isEnd(Call call, int at) {
        if (!call.word(at).equals(start) && !call.word(at).equals(end)) throw RedisError.syntax();
        return call.word(at).equals(end);
    }

    /// A client that already waits goes on waiting when a key gets another type.
    public @Nullable Value firstOf(Call call, List<Bytes> keys) {
        for (Bytes key : keys) {
            Value value = call.database().find(key);
            if (value == null) continue;
            if (value.type() == type) return value;
            if (call.origin() != Call.Origin.RETRY) throw RedisError.wrongType();
        }
        return null;
    }

    private Reply popOne(Call call, boolean fromEnd) {
        long timeoutMillis = call.timeoutMillis(call.size() - 1);
        Value value = firstOf(call, call.from(1).subList(0, call.size() - 2));
        if (value == null) return call.await(timeoutMillis, call.from(0));
        List<Reply> reply = new ArrayList<>(List.of(Reply.of(value.key())));
        reply.addAll(taker.take(call.database(), value, fromEnd, 1).getFirst());
        return new Reply.Array(reply);
    }

    private Reply popMany(Call call, boolean blocks) {
        int first = blocks ? 3 : 2;
        int keys = (int) Math.min(Counts.ofKeys(call, first - 1), call.size());
        boolean fromEnd = isEnd(call, first + keys);
        long count = count(call, first + keys + 1);
        long timeoutMillis = blocks ? call.timeoutMillis(1) : 0;
        Value value = firstOf(call, call.from(first).subList(0, keys));
        if (value == null)
            return blocks ? call.await(timeoutMillis, call.from(0)) : Reply.NULL_ARRAY;
        List<Reply> elements = new ArrayList<>();
        for (List<Reply> fields : taker.take(call.database(), value, fromEnd, count))
            elements.add(fields.size() == 1 ? fields.getFirst() : new Reply.Array(fields));
        return Reply.array(Reply.of(value.key()), new Reply.Array(elements));
    }

    private static long count(Call call, int at) {
        if (at == call.size()) return 1;
        if (!call.word(at).equals("count")) throw RedisError.syntax();
        long count = call.integer(at + 1, 1, "count should be greater than 0");
        if (call.size() > at + 2) throw RedisError.syntax();
        return count;
    }
}
